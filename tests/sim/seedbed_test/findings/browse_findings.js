// SPDX-License-Identifier: Apache-2.0
// browse_findings.js URL: reads the pages in the folder of test_findings_browser.sh.
"use strict";
const assert = require("assert");
const {browse, command, run, until} = require("../../../helpers/chromium.js");
const odd = `"></pre><img src=x>&lt;%s`;
const all = async (selector, value = "textContent.trim()") => JSON.parse(await run(
  `JSON.stringify([...document.querySelectorAll("${selector}")].map(one => one.${value}))`));
const loaded = id => until(`document.readyState === "complete" && !!document.getElementById("${id}")`);

browse(process.argv[2] + "/test/report.html", async () => {
  await loaded("overview");
  assert.deepEqual(await all("h1"), ["s: 1 bug, 99 suspects"]);
  assert.deepEqual(await all("img, script"), []);
  assert.deepEqual((await all("#f1 .sequence > * > :is(i, summary)")).filter(Boolean), [
    "99 equal", "fault", "refused", "19 refused, 3 routine", "repeated", "moved",
    "1 moved, 9 routine", "missing", "different"]);
  assert.match((await all("#f1 .is-fault > :last-child .lost.left"))[0], /^Answer lost/);
  assert.deepEqual(await all("#f1 .outer .answer"), ["The test gets 201 id 4", "The test gets 201 id 5"]);
  assert.deepEqual(await all("#f1 mark"), ["4", "5", "4", "5", "b=1", "b=2", "+ id=5 " + odd]);
  assert.match((await all("#f1 .later"))[0], /^Later, GET \/labels/);
  assert.match((await all("#f1 .is-fault"))[0], /idempotency key with hash abcdef/);
  assert.deepEqual(await all("#f1 .places code"), ["SELECT 1 " + odd, "SELECT 101 " + odd]);

  assert.equal((await all("#overview td:first-child")).length, 3000);
  const tried = {"lost-request": "○", "closed": "✗1"};
  assert.deepEqual(await all("#overview details:first-of-type tr:nth-child(2) td + td"),
                   (await all("#overview .facts:first-child dt")).map(fault => tried[fault] ?? "·"));
  await run(`document.querySelector("#overview summary").click(); document.querySelector("td.suspect a").click()`);
  assert.deepEqual(await all(":target > .note code"), ["kind 31"]);

  for (const width of [1300, 380]) {
    await command("Emulation.setDeviceMetricsOverride", {width, height: 800, deviceScaleFactor: 1, mobile: false});
    const [left, right] = await all("#f1 .is-fault > div", "getBoundingClientRect()");
    assert(left.top === right.top && left.right < right.left, "the sides are aligned");
    assert((await all("html", "scrollWidth"))[0] <= width, "the page fits the window");
  }

  await command("Page.navigate", {url: process.argv[2] + "/run/report.html"});
  await loaded("f0");
  assert.equal((await all("h1, h2"))[0], "BUG" + odd);
  assert.equal((await all(".is-refused")).length, 20);
  assert.match((await all("#f0 .command")).join(), / replay run,.* retest run$/);
});
