// SPDX-License-Identifier: Apache-2.0
// browse_report.js URL: uses the log that test_report_browser.sh has made.
"use strict";
const assert = require("assert");
const {browse, command, run, until} = require("../../helpers/chromium.js");
const $ = selector => `document.querySelector(${JSON.stringify(selector)})`;
const texts = async look => JSON.parse(await run(`JSON.stringify([...document.querySelectorAll(
  "#log-rows ${look} .text")].map(text => text.textContent))`));
const search = text => run(`${$("#log-search")}.value = ${JSON.stringify(text)};
  ${$("#log-search")}.dispatchEvent(new Event("input"))`);
const place = async selector => JSON.parse(await run(`${$(selector)}.scrollIntoView({block: "center"});
  JSON.stringify(${$(selector)}.getBoundingClientRect())`));

browse(process.argv[2], async () => {
  await until(`document.readyState === "complete" && !!${$("#log-rows .fault")}`);
  assert.match(await run(`${$("#log-count")}.textContent`), /^100,1\d\d of 100,1\d\d lines$/);
  assert((await texts("")).length < 2000, "only rows near the window exist");
  assert.match((await texts(".trouble")).join(), /paused\) GET \/order-2/);
  assert.deepEqual(await texts(".current"), ["fault 2: clock-step till"]);

  const refusals = async () => (await texts("")).filter(text => /refused$/.test(text)).length;
  assert.deepEqual([await texts(".folded"), await refusals()], [["98 repeated lines, until 1.359 s"], 1]);
  await run(`${$(".folded button")}.click()`);
  assert.deepEqual([await texts(".folded"), await refusals()], [[], 50]);

  // Eight tests have the same span, and none covers the failed one.
  const failed = await place("rect.t-failed");
  await command("Input.dispatchMouseEvent", {type: "mouseMoved", x: failed.right - 5, y: failed.y + 5});
  await until(`${$("#timeline-readout")}.textContent`);
  assert.match(await run(`${$("#timeline-readout")}.textContent`), /^<i>pays<\/i>: failed, 0.500 s to 3.000 s\s+why$/);

  await run(`${$("#log-rows")}.scrollTop = 1e9`);
  await until(`${$("#log-rows")}.textContent.includes("line 99999 ")`);

  await search("ODD ");
  const odd = ["odd </pre><script>ran=1</script>", "odd <img src=x onerror=ran=1><!--",
               "odd \ufffd\ufffd?\t&lt;\u2028(end"];
  assert.deepEqual(await texts(".extra"), odd);
  assert(await run(`!window.ran && !${$("#log img, #log script")}`));
  await search("(end");
  assert.deepEqual(await texts(".extra"), odd.slice(2));
  await search("line 77777 ");
  await run(`${$("#log-rows .printed .at")}.click()`);
  assert.match((await texts(".current + div"))[0], /^line 77778 /);

  await run(`${$("#log-marked")}.click()`);
  assert.deepEqual([await texts(".printed"), await texts(".extra")], [[], odd]);
  await run(`${$("#log-marked")}.click(); ${$("#log-services :last-child")}.click()`);
  assert.equal((await texts(".printed")).length, 5, "the till has charged five times");

  // Drags over the pause, and a little further.
  const bar = await place(".hit");
  for (const [type, x] of [["mousePressed", bar.left], ["mouseReleased", bar.right + 20]]) {
    await command("Input.dispatchMouseEvent", {type, x, y: bar.y + 5, button: "left", clickCount: 1});
  }
  assert.deepEqual((await texts(".printed")).map(text => text.split(",")[0]),
                   ["charged order-2", "charged order-2"]);
  await run(`${$("#log-failure")}.click()`);
  assert.deepEqual(await texts(".current"), ["FAILED <b>once</b>"]);
});
