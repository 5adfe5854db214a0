// SPDX-License-Identifier: Apache-2.0
// Reads the steps of a run (sim/trace/trace_steps.h), and answers questions about
// them. It knows nothing of the page. A step is named by its place in `steps`.
"use strict";

// Returns the place of the last item whose key is at most `most`, or -1.
function lastUpTo(items, most, key = item => item) {
  let low = 0, high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (key(items[middle]) <= most) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

class SteppedRun {
  constructor(text, nodeCount) {
    this.nodeCount = nodeCount;
    this.steps = [];
    this.notes = [];
    // By name and then by host: the places at which it changed, and its values.
    this.values = new Map();
    this.ofHost = new Map(); // the places of the steps in which it had an input
    let step = null;
    for (const line of text.split("\n")) {
      const rest = line.slice(1);
      if (line[0] === "#") step = this.addStep(rest.split(" "));
      else if (line[0] === "!") this.notes.push(rest);
      else if (step === null) continue;
      else if (line[0] === " ") step.lines.push(rest);
      else if (line[0] === "=" || line[0] === "-") this.addChange(step, rest, line[0] === "=");
      else if (line[0] === "^") step.starts = Number(rest);
      else if (line[0] === "~") step.ends = (step.ends || []).concat(Number(rest));
    }
    this.rare = this.findRare();
  }

  addStep([number, host, time, clock, cause]) {
    const step = {number: Number(number), host: Number(host), time, clock, cause: number - cause,
                  lines: [], changes: []};
    if (clock !== "-") {
      if (!this.ofHost.has(step.host)) this.ofHost.set(step.host, []);
      this.ofHost.get(step.host).push(this.steps.length);
    }
    this.steps.push(step);
    return step;
  }

  addChange(step, line, hasValue) {
    const blank = line.indexOf(" "), tab = hasValue ? line.lastIndexOf("\t") : line.length;
    const host = Number(line.slice(0, blank)), name = line.slice(blank + 1, tab);
    const place = this.steps.length - 1, value = hasValue ? line.slice(tab + 1) : null;
    let hosts = this.values.get(name);
    if (hosts === undefined) this.values.set(name, hosts = new Map());
    let history = hosts.get(host);
    if (history === undefined) hosts.set(host, history = {host, name, places: [], values: []});
    if (history.places[history.places.length - 1] === place) {
      history.values[history.values.length - 1] = value;
    } else {
      history.places.push(place);
      history.values.push(value);
      step.changes.push(history);
    }
  }

  // Returns null if there is no value after the step at `place`.
  valueAt(history, place) {
    return history?.values[lastUpTo(history.places, place)] ?? null;
  }

  placeOf(number) {
    return Math.max(lastUpTo(this.steps, number, step => step.number), 0);
  }

  // A step is rare if a fault begins or ends or a host starts or stops in it. It is
  // also rare if its node does something that nodes do in at most 1 % of the steps.
  findRare() {
    const counts = new Map(), shapes = this.steps.map(step => this.shapesOf(step));
    for (const own of shapes) for (const shape of own) counts.set(shape, (counts.get(shape) || 0) + 1);
    const most = Math.max(this.steps.length / 100, 3), places = [];
    this.steps.forEach((step, place) => {
      if (step.host === 0 && step.lines.length > 0 || step.starts || step.ends ||
          shapes[place].some(shape => counts.get(shape) <= most)) {
        places.push(place);
      }
    });
    return places;
  }

  // The shape of a line is its first words. That of a change is the field or table.
  shapesOf(step) {
    const shapes = [];
    if (step.host > this.nodeCount) return shapes;
    for (const line of step.lines) {
      const words = / [>*] ([^\s:]+)/.exec(line);
      if (words && !SteppedRun.ROUTINE.has(words[1]) && shapes[shapes.length - 1] !== words[1]) shapes.push(words[1]);
    }
    for (const {name} of step.changes) {
      const shape = name[0] === "f" && "=" + name.split("\t", 1)[0];
      if (shape && shapes[shapes.length - 1] !== shape) shapes.push(shape);
    }
    return shapes;
  }

  // Returns {place, text} for each step whose lines or changes have `words`.
  // A number must match as a whole.
  search(words) {
    const escaped = words.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
    const pattern = new RegExp((/^\d/.test(words) ? "(?<!\\d)" : "") + escaped + (/\d$/.test(words) ? "(?!\\d)" : ""), "i");
    const rows = [];
    this.steps.forEach((step, place) => {
      const found = step.lines.filter(line => pattern.test(line));
      for (const history of step.changes) {
        const change = history.name[0] === "f" && this.changeText(history, place);
        if (change && pattern.test(change)) found.push(change);
      }
      if (found.length > 0) rows.push({place, text: found.slice(0, 3).concat(found.length > 3 ? `and ${found.length - 3} more` : []).join("  |  ")});
    });
    return rows;
  }

  changeText(history, place) {
    return `${SteppedRun.label(history.name)} = ${this.valueAt(history, place) ?? "(gone)"}`;
  }

  // Returns the places at which the program of `host` last ended before `place`, and
  // then started. Returns null if it has not started again.
  lastRestart(host, place) {
    let start = place;
    while (start >= 0 && this.steps[start].starts !== host) start--;
    let end = start;
    while (end >= 0 && !this.steps[end].ends?.includes(host)) end--;
    return end > 0 ? {end, start} : null;
  }

  // A recovery is the start, and the answers of the disk that follow from it.
  endOfRecovery(start) {
    const host = this.steps[start].starts, chain = new Set([this.steps[start].number]);
    let last = start;
    for (let place = start + 1; place < this.steps.length; place++) {
      const step = this.steps[place];
      if (step.ends?.includes(host)) break;
      if (step.host === host && chain.has(step.cause) && step.lines.some(line => / < (read|synced) #/.test(line))) {
        chain.add(step.number);
        last = place;
      }
    }
    return last;
  }

  static label(name) {
    return name.slice(1).replace("\t", " ");
  }
}
// These say little about a protocol, even if they are rare.
SteppedRun.ROUTINE = new Set(["timer", "syn", "syn-ack", "fin", "reset", "open", "close", "read", "sometimes", "buggify"]);
