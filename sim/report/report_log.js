// SPDX-License-Identifier: Apache-2.0
// Shows and filters the text that report_log.c writes. Rows come in blocks,
// which stay empty until they are nearly in sight.
(function () {
  'use strict';
  const BLOCK = 100, AT_ONCE = 1000, BEFORE_TROUBLE = 6;
  const FOLD_LEAST = 4, FOLD_PERIOD = 60;
  // Dates, times, durations and counts of attempts differ in repeated lines.
  const VARYING = /\b\d\d?:\d\d:[\d.,]+|T[\d:.]{8,}|\b1\d{9}[\d.]*|\b[\d.]{1,20} ?[mµun]?s\b|(attempt|retry|try)\W{1,3}\d+/gi;
  const looks = { '|': 'printed', '+': 'extra', '-': 'missing', '>': 'sent',
    '!': 'sent trouble', '*': 'fault', 'X': 'failed', '.': 'remark',
    '=': 'folded' };
  const signs = { '+': '+', '-': '−', '!': '!', '*': '⚡', 'X': '✗' };
  const part = name => /** @type {HTMLInputElement} */ (document.getElementById('log-' + name));
  const about = document.getElementById('log').dataset;
  const box = part('rows'), search = part('search');
  const service = host => host.split(':')[0];
  const lines = part('text').textContent.split('\n').slice(0, -1).map(line => {
    const [kind, time, host, peer] = line.split('\t', 4);
    const text = line.slice(kind.length + time.length + host.length + peer.length + 4);
    return { kind, time, host, peer, text, at: +time, near: kind === '!' };
  });
  const hues = new Map(), chosen = new Set();
  let shown = [], from = 0, to = Infinity, needle = null, current = null;

  // What a host said before its first message that a fault hit shows what it
  // was doing. The next equal message shows that it tried again.
  const hit = new Set(), unanswered = new Set();
  lines.forEach((line, index) => {
    if (line.kind === '*') { hit.clear(); }
    if (!line.peer) { return; }
    const said = [line.host, line.peer, line.text.replace(/^\(.*?\) /, '')].join();
    if (line.kind === '!') { unanswered.add(said); }
    if (line.kind === '>' && unanswered.delete(said)) { line.near = true; }
    if (line.kind !== '!' || hit.has(line.host)) { return; }
    hit.add(line.host);
    lines.slice(Math.max(0, index - 200), index)
      .filter(other => other.peer && [other.host, other.peer].includes(line.host))
      .slice(-BEFORE_TROUBLE).forEach(other => { other.near = true; });
  });

  function add(parent, tag, look, text) {
    const element = parent.appendChild(document.createElement(tag));
    element.className = look;
    element.textContent = text || '';
    return element;
  }
  function fill(block) {
    if (block.firstChild) { return; }
    block.style.height = '';
    shown.slice(block.first, block.first + BLOCK).forEach(line => {
      const row = add(block, 'div', looks[line.kind] + (line === current ? ' current' : ''));
      add(row, 'a', 'at', line.time.slice(0, -3)).onclick = () => reveal(line.folded ? line.folded[0] : line);
      add(row, 'span', 'host', line.host).style.setProperty('--hue', hues.get(service(line.host)));
      add(row, 'b', 'sign', signs[line.kind]);
      const text = add(row, 'span', 'text', line.peer && '→ ' + line.peer + '  ');
      if (line.folded) {
        add(text, 'button', '', line.text).onclick = () => {
          line.folded.forEach(other => { other.open = true; });
          filter();
          go(line.folded[0]);
        };
        return;
      }
      const found = needle && needle.exec(line.text);
      text.append(found ? line.text.slice(0, found.index) : line.text);
      if (found) {
        add(text, 'mark', '', found[0]);
        text.append(line.text.slice(found.index + found[0].length));
      }
    });
  }
  const watcher = new IntersectionObserver(entries => entries.forEach(entry => {
    if (entry.isIntersecting) { fill(entry.target); }
  }), { root: box, rootMargin: '600px' });

  // Puts one row in place of a host's series of lines that all came shortly before,
  // with no fault in between. So a loop that prints several lines folds, too.
  function fold(all) {
    const hosts = new Map();
    const series = all.map(line => {
      if ('*X'.includes(line.kind)) { hosts.clear(); }
      const host = hosts.get(line.host) || { seen: new Map(), count: 0, folded: [] };
      hosts.set(line.host, host);
      line.key = line.key || [line.kind, line.peer, line.text.replace(VARYING, '')].join();
      const repeats = !line.open && host.count - host.seen.get(line.key) <= FOLD_PERIOD;
      host.seen.set(line.key, host.count++);
      if (repeats) { host.folded.push(line); } else { host.folded = []; }
      return repeats ? host.folded : [];
    });
    return all.flatMap((line, index) => {
      const folded = series[index];
      if (folded.length < FOLD_LEAST) { return line; }
      return line !== folded[0] ? [] : { kind: '=', time: line.time, host: line.host, peer: '', folded,
        text: folded.length.toLocaleString('en') + ' repeated lines, until ' +
          folded[folded.length - 1].time.slice(0, -3) + ' s' };
    });
  }

  // Faults and failures pass all filters but the span.
  function filter() {
    const messages = part('messages').value, marked = part('marked').checked;
    needle = search.value && new RegExp(search.value.replace(/[^\w ]/g, '\\$&'), 'i');
    const passed = lines.filter(line => line.at >= from && line.at <= to && (
      line.kind === '*' || line.kind === 'X' || (
        (!marked || '+-!'.includes(line.kind)) &&
        (!line.peer || messages === 'all' || (messages === 'near' && (line.near || needle))) &&
        (!chosen.size || chosen.has(service(line.host)) || chosen.has(service(line.peer))) &&
        (!needle || needle.test(line.text)))));
    shown = needle ? passed : fold(passed);
    watcher.disconnect();
    box.textContent = '';
    for (let first = 0; first < shown.length; first += BLOCK) {
      const block = add(box, 'div', 'block');
      block.first = first;
      block.style.height = Math.min(BLOCK, shown.length - first) * 19 + 'px';
      if (first === 0 || shown.length <= AT_ONCE) { fill(block); } else { watcher.observe(block); }
    }
    box.scrollTop = 0;
    part('count').textContent = passed.length.toLocaleString('en') + ' of ' +
      lines.length.toLocaleString('en') + ' lines' + (to === Infinity ? '' :
      ', from ' + from.toFixed(3) + ' to ' + to.toFixed(3) + ' s');
  }
  function go(line) {
    const index = shown.indexOf(line), number = Math.floor(index / BLOCK);
    if (index < 0) { return; }
    [...box.children].slice(Math.max(0, number - 1), number + 2).forEach(fill);
    const row = /** @type {HTMLElement} */ (box.children[number].children[index % BLOCK]);
    box.querySelectorAll('.current').forEach(other => other.classList.remove('current'));
    row.classList.add('current');
    current = line;
    box.scrollTop = row.offsetTop - box.clientHeight / 5;
  }
  function reveal(line) {
    line.open = true;
    search.value = '';
    part('marked').checked = false;
    chosen.clear();
    [...part('services').children].forEach(button => { button.ariaPressed = 'false'; });
    if (line.peer && !line.near) { part('messages').value = 'all'; }
    filter();
    go(line);
  }

  new Set(lines.flatMap(line => [service(line.host), service(line.peer)])).forEach(name => {
    if (name) { hues.set(name, (210 + hues.size * 137) % 360); }
  });
  [...hues.keys()].sort().forEach(name => {
    const button = add(part('services'), 'button', 'host', name);
    button.style.setProperty('--hue', hues.get(name));
    button.ariaPressed = false;
    button.onclick = () => {
      if (!chosen.delete(name)) { chosen.add(name); }
      button.ariaPressed = chosen.has(name);
      filter();
    };
  });
  const fault = lines.find(line => line.kind === '*');
  const failure = lines.find(line => line.kind === 'X');
  search.oninput = filter;
  part('messages').onchange = part('marked').onchange = () => { filter(); go(current); };
  part('fault').hidden = !fault;
  part('fault').onclick = () => go(
    shown.slice(shown.indexOf(current) + 1).concat(shown).find(line => line.kind === '*'));
  part('failure').hidden = !failure;
  part('failure').onclick = () => {
    document.getElementById('timeline').dispatchEvent(new Event('dblclick'));
    go(failure);
  };
  document.getElementById('timeline').addEventListener('span', event => {
    const end = +about.end / 1e9;
    const [low, high] = /** @type {CustomEvent} */ (event).detail;
    from = low * end;
    to = low === 0 && high === 1 ? Infinity : high * end;
    filter();
    go(current);
  });
  filter();
  go(lines.find(line => line.kind === '*' && line.text.startsWith(`fault ${about.fault}:`)) ||
    failure || fault);
}());
