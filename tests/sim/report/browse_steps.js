// SPDX-License-Identifier: Apache-2.0
// browse_steps.js URL short|long|many: uses the pages that test_steps_browser.sh has made.
"use strict";
const assert = require("assert");
const {browse, command, run, until} = require("../../helpers/chromium.js");
const all = selector => `[...document.querySelectorAll(${JSON.stringify("#steps " + selector)})]`;
const texts = async selector => JSON.parse(await run(`JSON.stringify(${all(selector)}.map(one => one.innerText))`));
const detail = async () => (await texts(".detail"))[0];

async function click(selector, pattern) {
  assert(await run(`{ const one = ${all(selector)}.find(one => ${pattern}.test(one.innerText)); one?.click(); !!one }`),
         `no ${pattern} in ${await texts(selector)}`);
}

async function short() {
  assert.match(await detail(), /^Step \d+ at 2\.00\d+ s, n1/);
  assert.match(await detail(), /--until step:\d+ --gdb 1/);
  assert.match(await detail(), /<b>odd<\/b>\s+<\/script><img src=x onerror=ran=1>\?#9/);
  assert(await run(`!window.ran && ${all("img, #steps b")}.length === 0`), "a program's words stay text");
  assert.doesNotMatch(await detail(), /same everywhere/);
  await click(".detail a", /\(all\)/);
  assert.match(await detail(), /same everywhere\s+yes[^]*same everywhere \(again\)\s+twice/);

  // The history of the count goes on across the restart.
  await click(".detail td a", /^1[789]$/);
  const counts = (await texts(".rows div")).map(row => /(\d+|\(gone\)) +←/.exec(row)[1]);
  assert.deepEqual(counts.slice(0, 10), ["0", "1", "2", "3", "4", "5", "6", "(gone)", counts[8], String(+counts[8] + 1)]);
  assert(+counts[8] < 6, "the power loss has lost a count");
  await click(".rows div", new RegExp(`${counts[8]} +← < read #1: 8`));
  assert.match(await detail(), new RegExp(`What the restart of n1 changed[^]*unsynced: count\\s+16 bytes[^]*count\\s+6\\s+${counts[8]}`));

  await click(".detail td a", /^step \d+$/);
  assert.match(await detail(), /^Step [^]*> write count/);
  await click(".rows div", new RegExp(`${counts[8]} +← < read #1: 8`));

  // The address keeps the step and the list.
  const before = await detail(), title = await texts("h3");
  await run("window.old = true");
  await command("Page.reload");
  await until(`!window.old && !!document.querySelector("#steps.ready")`);
  assert.deepEqual([(await detail()).split("\n")[0], (await texts("h3"))[0]], [before.split("\n")[0], title[0]]);

  // A message leads to its sender, and a timer to the step that set it.
  await click("button", /↓ row/);
  await click(".detail .note a", /^step/);
  assert.match(await detail(), /^Step \d+ at 0\.700000 s, n2[^]*timer 7/);
  await click(".detail .note a", /^step/);
  assert.match(await detail(), /^Step \d+ at 0\.600000 s, n2/);
  await click(".detail td a", /^ticket 6$/);
  assert.deepEqual((await texts(".rows div")).map(row => /ticket.*/.exec(row)[0]), ["ticket 6 = sent", "ticket 6 = (gone)"]);

  await click("h3 a", /whole run/);
  const rows = (await texts(".rows div")).length;
  await click(".rows .gap a", /common steps/);
  assert((await texts(".rows div")).length > rows, "a gap opens");
  assert(await run(`${all(".arrows .message")}[0].getTotalLength() > 100 && ${all(".arrows .lost")}[0].getTotalLength() > 0`),
         "the diagram has messages, and the crash");
  await click(".rows div", /disk-slow #2/);
  assert.match(await detail(), /Faults in force\s+fault 2: disk-slow n2/);
}

async function long() {
  assert.match((await texts("#steps-notes"))[0], /Only the steps from \d+ on are kept.*--trace steps --until/);
  assert.match((await texts("h3"))[0], / of 100001$/);
  await run(`location.hash = "#step=0"`);
  await until(`${all(".detail")}[0].innerText.startsWith("Before the first step")`);
  assert.match(await detail(), /count\s+\d{3,}/);
}

async function many() {
  assert.match(await detail(), /9 of 50 nodes.*n30\s+leader\s+(1\s+){8}30/);
}

browse(process.argv[2], async () => {
  await until(`!!document.querySelector("#steps.ready")`);
  await {short, long, many}[process.argv[3]]();
  console.log("all is well");
});
