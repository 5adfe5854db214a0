// SPDX-License-Identifier: Apache-2.0
// The cursor through the steps: their list, the current step, and the state after it.
// The address has the cursor and the list. Words of the run only become text nodes.
/* global StepDiagram, SteppedRun, lastUpTo */
"use strict";
(async () => {
  const section = document.getElementById("steps"), notes = document.getElementById("steps-notes");
  const about = section.dataset, nodeCount = Number(about.nodes);
  const ROWS_BEFORE = 120, ROWS_AFTER = 40, GAP_OPENS = 20, COLUMNS_MAX = 9, TABLE_ROWS = 12;

  let run;
  try {
    const coded = atob(document.getElementById("steps-data").textContent), bytes = new Uint8Array(coded.length);
    for (let i = 0; i < coded.length; i++) bytes[i] = coded.charCodeAt(i);
    const plain = new Blob([bytes]).stream().pipeThrough(new window["DecompressionStream"]("gzip"));
    run = new SteppedRun(await new Response(plain).text(), nodeCount);
    if (run.steps.length === 0) throw new Error("there are none");
  } catch (error) {
    notes.textContent = `The steps cannot be read: ${error.message}`;
    return;
  }
  // The page corrects its command if the folder has moved.
  if (document.readyState === "loading") await new Promise(resolve => addEventListener("DOMContentLoaded", resolve));
  const replay = document.getElementById("command").textContent;
  const steps = run.steps, opened = new Set(), openTables = new Set(), diagram = new StepDiagram(run);
  // A subject is a row of a program's table, a word with a number, a text in quotes, or a message.
  const tables = new Set([...run.values.keys()].map(name => /^f(\w+)\t/.exec(name)?.[1]).filter(Boolean));
  const SUBJECT = new RegExp([...[...tables].map(table => `\\b${table} \\w+(?:[./-]\\w+)*`),
                              /\b[a-z_]{2,} [a-z]?\d+\b(?![.\d]*(?:ms|us|ns| s\b|\.\d))|"[^"]{1,40}"|\bm\d+\.\d+/.source].join("|"), "g");
  let cursor = 0, list = null, listKey = "", showsAll = nodeCount === 1;

  function make(tag, className, ...children) {
    const element = document.createElement(tag);
    if (className) element.className = className;
    element.append(...children);
    return element;
  }

  function link(text, action, title = "") {
    const element = make("a", "", text);
    element.title = title;
    element.tabIndex = 0;
    element.onclick = event => { event.stopPropagation(); action(); };
    element.onkeydown = event => { if (event.key === "Enter") action(); };
    return element;
  }

  const hostName = host => host === 0 ? "world" : `${host > nodeCount ? "c" : "n"}${host}`;
  const stepLink = (place, text = `step ${steps[place].number}`) => link(text, () => go(place));
  const historyLink = (history, text) => link(text, () => go(cursor, `value:${history.host}:${history.name}`), "its history");

  // Returns `text`, in which subjects such as "task 7" are links.
  function withSubjects(text) {
    const parts = [];
    let from = 0;
    for (const found of text.matchAll(SUBJECT)) {
      if (/^(to|from|of|at|in|after|and|by|than|is|not|was|with|for|but) /.test(found[0])) continue;
      const number = /^step (\d+)$/.exec(found[0])?.[1];
      parts.push(text.slice(from, found.index), number ? stepLink(run.placeOf(Number(number)), found[0])
                                                       : link(found[0], () => go(cursor, `find:${found[0]}`), "the steps that mention it"));
      from = found.index + found[0].length;
    }
    return [...parts, text.slice(from)];
  }

  // The address is the only state that survives a reload.
  function go(place, key = listKey) {
    const number = steps[Math.max(0, Math.min(place, steps.length - 1))].number;
    const hash = `#step=${number}` + (key ? `&list=${encodeURIComponent(key)}` : "");
    history[key === listKey ? "replaceState" : "pushState"](null, "", hash);
    follow();
  }

  function listOf(key) {
    const [kind, host, ...name] = key.split(":");
    if (kind === "find") return {title: `Steps that mention ${key.slice(5)}`, rows: run.search(key.slice(5))};
    if (kind === "host") return {title: `Steps of ${hostName(Number(host))}`, rows: (run.ofHost.get(Number(host)) || []).map(place => ({place}))};
    const history = run.values.get(name.join(":"))?.get(Number(host));
    return history ? {
      title: `History of ${SteppedRun.label(history.name)} on ${hostName(history.host)}`,
      rows: history.places.map((place, i) => ({place, text: `${history.values[i] ?? "(gone)"}  ← ${causeText(steps[place])}`})),
    } : null;
  }

  function follow() {
    const asked = new URLSearchParams(location.hash.slice(1)), key = asked.get("list") || "";
    cursor = asked.has("step") ? run.placeOf(Number(asked.get("step"))) : failure;
    if (key !== listKey) list = key ? listOf(key) : null;
    listKey = key;
    showList();
    detail.replaceChildren(...showStep(), ...showRestart(), ...showState());
  }

  const brief = line => line.replace(/^.*? ([<>*!|]) /, "$1 ").replace(/ m\d+\.\d+|; at \+.*/g, "");
  const causeText = step => brief(step.lines.find(line => / < /.test(line)) ?? step.lines[0] ?? "");

  // What the step got, what it changed, and then what it did.
  function summary(place) {
    const step = steps[place], got = step.lines.find(line => / < /.test(line));
    const changes = step.ends ? [] : step.changes.filter(({name}) => name[0] === "f");
    return [got ? brief(got).slice(0, changes.length > 0 ? 40 : 90) : [], changes.slice(0, 6).map(history => run.changeText(history, place)),
            step.lines.filter(line => line !== got && !/ > timer | ! durable /.test(line)).slice(0, 5).map(brief)].flat().join("  |  ");
  }

  function row({place, text}) {
    const step = steps[place], words = text ?? summary(place);
    const element = make("div", `${place === cursor ? "now" : ""} ${step.host === 0 || step.ends ? "world" : ""}`,
      make("span", "number", step.number), " ", make("span", "time", step.time.slice(0, -3)), " ",
      make("span", "host", hostName(step.host)), " ", words);
    element.title = words;
    element.onclick = () => go(place);
    element.dataset.place = place;
    return element;
  }

  function gap(from, to) {
    const open = () => {
      for (let i = 0; i < GAP_OPENS && from + i < to; i++) opened.add(to - 1 - i).add(from + i);
      showList(false);
    };
    const element = make("div", "gap", link(`… ${to - from} common step${to - from > 1 ? "s" : ""}`, open, "open"));
    element.dataset.place = from;
    return element;
  }

  // Returns the rows of the list; the cursor is among them if it is the whole run.
  function rowsOfList() {
    return list?.rows ?? [...new Set([...run.rare, ...opened, cursor, failure])].sort((a, b) => a - b).map(place => ({place}));
  }

  function showList(scrolls = true) {
    const all = rowsOfList(), at = lastUpTo(all, cursor, one => one.place);
    const from = Math.max(0, at - ROWS_BEFORE), to = Math.min(all.length, Math.max(at, 0) + ROWS_AFTER), shown = [];
    if (from > 0) shown.push(make("div", "gap", stepLink(all[from - 1].place, `… ${from} earlier rows`)));
    for (let i = from; i < to; i++) {
      const before = i > 0 ? all[i - 1].place + 1 : 0;
      if (!list && (i > from || i === 0) && before < all[i].place) shown.push(gap(before, all[i].place));
      shown.push(row(all[i]));
    }
    if (to < all.length) shown.push(make("div", "gap", stepLink(all[to].place, `… ${all.length - to} later rows`)));
    title.replaceChildren(...list ? [`${list.title}: ${all.length} `, link("(back to the whole run)", () => go(cursor, ""))]
                                  : [`Faults and rare steps: ${run.rare.length} of ${steps.length}`]);
    rows.replaceChildren(...shown);
    rows.append(diagram.draw(shown.filter(element => "place" in element.dataset).map(element => ({
      place: Number(element.dataset.place), y: element.offsetTop + element.offsetHeight / 2, isGap: element.className === "gap",
    })), rows.scrollHeight));
    const current = rows.querySelector(".now") ?? shown[shown.length - 1];
    if (scrolls && current) rows.scrollTop = current.offsetTop - rows.clientHeight * 0.7;
  }

  function showStep() {
    const step = steps[cursor], cause = run.placeOf(step.cause), effects = [];
    for (let place = cursor + 1; place < steps.length && effects.length < 8; place++) {
      if (steps[place].cause === step.number) effects.push(" ", stepLink(place, `${steps[place].number} (${hostName(steps[place].host)})`));
    }
    const command = `${replay} --until step:${step.number} --gdb ${step.host}`;
    return [
      make("h3", "", step.number === 0 ? "Before the first step that is kept" : `Step ${step.number} at ${step.time} s, ${hostName(step.host)}`),
      make("p", "note", ...steps[cause].number === step.cause ? ["Caused by ", stepLink(cause), ` of ${hostName(steps[cause].host)}. `] : [],
           ...effects.length > 0 ? ["Leads to", ...effects] : []),
      make("pre", "lines", ...step.lines.flatMap(line => {
        const sign = Math.max(line.search(/ [<>*!|] /), 0);
        return [line.slice(0, sign), ...withSubjects(line.slice(sign)), "\n"];
      })),
      step.clock !== "-" && step.host <= nodeCount ? make("p", "note", "In gdb: ", make("code", "", command)) : "",
    ];
  }

  const tableRow = (tag, ...cells) => make("tr", "", ...cells.map(cell => cell.tagName === "TD" ? cell : make(tag, "", cell)));

  // Compares the state before a crash with that after the recovery.
  function showRestart() {
    const host = steps[cursor].host, restart = run.lastRestart(host, cursor);
    if (restart === null) return [];
    const recovered = run.endOfRecovery(restart.start), body = [];
    if (cursor > recovered) return [make("p", "note", `${hostName(host)} last restarted in `, stepLink(restart.start), ".")];
    for (const [name, hosts] of run.values) {
      const history = hosts.get(host), before = run.valueAt(history, restart.end - 1);
      const after = run.valueAt(history, name[0] === "w" ? restart.end : recovered);
      if (name[0] === "f" && before !== after) {
        body.push(tableRow("td", historyLink(history, SteppedRun.label(name)), before ?? "", after ?? "(gone)"));
      } else if (name[0] === "w" && before !== null) {
        body.unshift(tableRow("td", historyLink(history, `unsynced: ${name.slice(1)}`), make("span", "", ...withSubjects(before)),
                              after === null ? "may be lost" : "kept, because the machine went on"));
      }
    }
    const lost = steps[restart.end].lines.filter(line => / ! lost/.test(line) && line.includes(` ${host}`));
    return [make("h3", "", `What the restart of ${hostName(host)} changed`), ...lost.map(line => make("p", "note", line)),
            make("table", "", tableRow("th", "", stepLink(restart.end - 1, "before the crash"), stepLink(recovered, "after the recovery")), ...body)];
  }

  function cell(history) {
    const value = run.valueAt(history, cursor), changed = steps[cursor].changes.includes(history);
    const before = changed ? run.valueAt(history, cursor - 1) : null;
    return make("td", changed ? "changed" : "", before !== null ? make("del", "", before) : "", " ",
                value !== null || changed ? historyLink(history, value ?? "(gone)") : "");
  }

  // Returns the rows for the values of one kind. Of a table, only the rows that changed
  // last are shown, until it is opened.
  function valueRows(kind, columns) {
    const groups = new Map();
    for (const [name, hosts] of run.values) {
      if (name[0] !== kind) continue;
      const histories = columns.map(host => hosts.get(host)), values = histories.map(one => run.valueAt(one, cursor));
      const latest = Math.max(...histories.map(one => one?.places[lastUpTo(one.places, cursor)] ?? -1));
      const differs = values.some(value => value !== values[0]), table = name.split("\t", 1)[0];
      if (latest === cursor || values.some(value => value !== null) && (differs || showsAll || kind !== "f")) {
        if (!groups.has(table)) groups.set(table, []);
        groups.get(table).push({name, histories, latest});
      }
    }
    return [...groups].flatMap(([table, all]) => {
      const most = openTables.has(table) ? all.length : TABLE_ROWS;
      const kept = new Set([...all].sort((a, b) => b.latest - a.latest).slice(0, most));
      const shown = all.filter(one => kept.has(one)).sort((a, b) => a.name.localeCompare(b.name, "en", {numeric: true}));
      const more = link(`… ${all.length - most} more`, () => { openTables.add(table); follow(); });
      return shown.map(({name, histories}) => tableRow("td", make("span", "", ...withSubjects(SteppedRun.label(name))), ...histories.map(cell)))
        .concat(all.length > most ? tableRow("td", more) : []);
    });
  }

  // Of many nodes, one for each value of a field comes first, beginning with the fields that have few.
  function chooseColumns() {
    const own = steps[cursor].host, nodes = [...Array(nodeCount).keys()].map(i => i + 1), odd = [];
    for (const [name, hosts] of nodeCount > COLUMNS_MAX ? run.values : []) {
      const groups = new Map();
      for (const host of name[0] === "f" ? nodes : []) {
        const value = run.valueAt(hosts.get(host), cursor);
        groups.set(value, [...groups.get(value) ?? [], host]);
      }
      if (groups.size > 1) odd.push([...groups.values()].map(group => group[0]));
    }
    const wanted = [own, Number(about.node), ...odd.sort((a, b) => a.length - b.length).flat(), ...nodes];
    const columns = [...new Set(wanted.filter(host => host >= 1 && host <= nodeCount))].slice(0, COLUMNS_MAX).sort((a, b) => a - b);
    return own > nodeCount && steps[cursor].changes.some(({name}) => name[0] === "f") ? [...columns, own] : columns;
  }

  function showState() {
    const columns = chooseColumns();
    const heading = (text, body) => body.length > 0 ? [make("tr", "kind", Object.assign(make("th", "", text), {colSpan: columns.length + 1})), ...body] : [];
    const clock = host => {
      const places = run.ofHost.get(host) || [], last = places[lastUpTo(places, cursor)];
      return last === undefined ? "" : stepLink(last, `${steps[last].clock} s`);
    };
    const faults = [...run.values].filter(([name, hosts]) => name[0] === "x" && run.valueAt(hosts.get(0), cursor) !== null);
    return [
      make("h3", "", showsAll ? "All fields after this step " : "Fields that changed or differ ",
           link(showsAll ? "(fewer)" : "(all)", () => { showsAll = !showsAll; follow(); })),
      make("table", "", tableRow("th", nodeCount > COLUMNS_MAX ? `${COLUMNS_MAX} of ${nodeCount} nodes` : "", ...columns.map(host => link(hostName(host), () => go(cursor, `host:${host}`), "its steps"))),
           ...valueRows("f", columns),
           ...heading("Each node's own clock, and its timers", [tableRow("td", "at its last step", ...columns.map(clock)), ...valueRows("t", columns)]),
           ...heading("Writes that are not durable yet", valueRows("w", columns))),
      make("h3", "", faults.length > 0 ? "Faults in force" : "No fault is in force"),
      ...faults.map(([name, hosts]) => make("p", "", historyLink(hosts.get(0), `${name.slice(1)}: ${run.valueAt(hosts.get(0), cursor)}`))),
    ];
  }

  function moveInList(by) {
    const all = rowsOfList(), at = lastUpTo(all, by < 0 ? cursor - 1 : cursor, one => one.place) + (by > 0 ? 1 : 0);
    if (all[at]) go(all[at].place);
  }

  // The last step of the blamed node up to the time of the failure, or that of any host.
  const latest = Math.max(lastUpTo(steps, Number(about.since), step => Number(step.time) || 0), 0);
  const blamed = run.ofHost.get(Number(about.node)) || [], last = blamed[lastUpTo(blamed, latest)];
  const failure = last !== undefined && steps[last].time === steps[latest].time ? last : latest;

  const moves = [{text: "↑ row", key: "k", action: () => moveInList(-1)}, {text: "↓ row", key: "j", action: () => moveInList(1)},
                 {text: "← step", key: "h", action: () => go(cursor - 1)}, {text: "→ step", key: "l", action: () => go(cursor + 1)},
                 {text: about.violation ? "failure" : "end", key: "f", action: () => go(failure)}];
  const search = Object.assign(make("input"), {type: "search", placeholder: "words, or a step's number"});
  search.onchange = () => {
    const place = run.placeOf(Number(search.value));
    if (String(steps[place].number) === search.value) go(place);
    else go(cursor, search.value && `find:${search.value}`);
  };
  const buttons = moves.map(({text, key, action}) => Object.assign(make("button", "", text), {type: "button", title: `key ${key}`, onclick: action}));
  const title = make("h3"), rows = make("div", "rows"), detail = make("div", "detail");
  rows.style.paddingLeft = `${diagram.width}px`;
  if (steps[0].number === 0) {
    run.notes.push(`Only the steps from ${steps[1]?.number} on are kept. For earlier ones, run ${replay} ` +
                   "--trace steps --until TIME, and then seedbed report.");
  }
  if (about.violation && Number(steps[steps.length - 1].time) < Number(about.since) - 1e-5) {
    run.notes.push(`These steps end before the failure. For later ones, run ${replay} --trace steps, and then seedbed report.`);
  }
  notes.textContent = run.notes.concat("Click a value for its history, or a subject for the steps that mention it.").join(" ");
  section.append(about.violation ? make("p", "violation", ...withSubjects(about.violation)) : "", make("div", "moves", ...buttons, search),
                 make("div", "panes", make("div", "", title, diagram.head(), rows), detail));
  addEventListener("keydown", event => {
    const isPlain = !(event.target instanceof HTMLInputElement) && !event.ctrlKey && !event.metaKey && !event.altKey;
    if (isPlain) moves.find(move => move.key === event.key)?.action();
  });
  addEventListener("hashchange", follow);
  follow();
  if (location.hash.startsWith("#step=")) section.scrollIntoView();
  section.classList.add("ready");
})();
