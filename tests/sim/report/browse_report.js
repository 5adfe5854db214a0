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

browse(process.argv[2], async () => {
  await until(`document.readyState === "complete" && !!${$("#log-rows .fault")}`);
  assert.match(await run(`${$("#log-count")}.textContent`), /^100,0\d\d of 100,0\d\d lines$/);
  assert((await texts("")).length < 2000, "only rows near the window exist");
  assert.match((await texts(".trouble")).join(), /paused\) GET \/order-2/);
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
  const bar = JSON.parse(await run(`${$(".hit")}.scrollIntoView({block: "center"});
    JSON.stringify(${$(".hit")}.getBoundingClientRect())`));
  for (const [type, x] of [["mousePressed", bar.left], ["mouseReleased", bar.right + 20]]) {
    await command("Input.dispatchMouseEvent", {type, x, y: bar.y + 5, button: "left", clickCount: 1});
  }
  assert.deepEqual((await texts(".printed")).map(text => text.split(",")[0]),
                   ["charged order-2", "charged order-2"]);
  await run(`${$("#log-failure")}.click()`);
  assert.deepEqual(await texts(".current"), ["FAILED <b>once</b>"]);
});
