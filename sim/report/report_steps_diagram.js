// SPDX-License-Identifier: Apache-2.0
// Draws the lifelines and messages beside a list of steps.
/* global lastUpTo */
"use strict";

class StepDiagram {
  // The first nodes have a lifeline each. All other hosts share the last one.
  constructor(run) {
    this.run = run;
    this.nodes = Math.min(run.nodeCount, StepDiagram.NODES_MAX);
    this.lanes = this.nodes + ([...run.ofHost.keys()].some(host => host > this.nodes) ? 1 : 0);
    this.width = (this.lanes + 0.5) * StepDiagram.LANE;
  }

  x(host) {
    return (Math.min(host, this.nodes + 1) - 0.4) * StepDiagram.LANE;
  }

  static shape(tag, attributes, ...children) {
    const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
    element.append(...children);
    return element;
  }

  // Returns the names of the lifelines.
  head() {
    const names = [];
    for (let host = 1; host <= this.lanes; host++) {
      names.push(StepDiagram.shape("text", {x: this.x(host), y: 11}, host <= this.nodes ? String(host) : "…"));
    }
    return StepDiagram.shape("svg", {class: "lanes", width: this.width, height: 14}, ...names);
  }

  // Each of `rows` is {place, y, isGap}, in the order of the run. A message whose step is
  // not in the list comes from between the rows.
  draw(rows, height) {
    const paths = {life: "", message: "", lost: ""}, dots = [], steps = this.run.steps;
    const cross = (x, y) => `M${x - 3} ${y - 3}l6 6m0 -6l-6 6`;
    for (let host = 1; host <= this.lanes; host++) paths.life += `M${this.x(host)} 0V${height}`;
    for (const {place, y} of rows.filter(row => !row.isGap)) {
      const step = steps[place], x = this.x(step.host), sent = this.run.placeOf(step.cause), sender = steps[sent].host;
      for (const host of step.ends ?? []) paths.lost += cross(this.x(host), y);
      if (step.host === 0) continue;
      dots.push(StepDiagram.shape("circle", {cx: x, cy: y, r: 2.5}));
      if (steps[sent].number === step.cause && sender !== 0 && sender !== step.host) {
        const before = rows[lastUpTo(rows, sent, row => row.place)];
        const from = before === undefined ? 0 : before.y + (before.place === sent || before.isGap ? 0 : 8);
        paths.message += StepDiagram.arrow(this.x(sender), from, x, y);
      }
      for (const line of step.lines) {
        const lost = / > \S+ to (?:client )?(\d+) .*; lost: /.exec(line), end = lost && (x + 2 * this.x(Number(lost[1]))) / 3;
        if (lost) paths.lost += `M${x} ${y}L${end} ${y + 5}` + cross(end, y + 5);
      }
    }
    return StepDiagram.shape("svg", {class: "arrows", width: this.width, height},
                             ...Object.entries(paths).map(([name, d]) => StepDiagram.shape("path", {class: name, d})), ...dots);
  }

  static arrow(fromX, fromY, x, y) {
    const angle = Math.atan2(fromY - y, fromX - x);
    const barb = turn => `M${x} ${y}l${8 * Math.cos(angle + turn)} ${8 * Math.sin(angle + turn)}`;
    return `M${fromX} ${fromY}L${x} ${y}` + barb(0.35) + barb(-0.35);
  }
}
StepDiagram.LANE = 22;
StepDiagram.NODES_MAX = 9;
