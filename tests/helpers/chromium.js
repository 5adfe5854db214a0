// SPDX-License-Identifier: Apache-2.0
// Drives Chromium through the DevTools protocol on a pipe. SCREENSHOT names a PNG file
// for the page at the end.
"use strict";
const browser = require("child_process").spawn("chromium", [
  "--headless", "--no-sandbox", "--disable-gpu", "--remote-debugging-pipe",
  "--user-data-dir=profile", "--window-size=1000,800", "--no-first-run", "--no-proxy-server",
  "--disable-background-networking", "--disable-component-update", "--disable-sync",
  "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
], {stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"]});
const waiting = [];
let unread = "", sessionId;

browser.stdio[4].setEncoding("utf8").on("data", bytes => {
  const messages = (unread + bytes).split("\0");
  unread = messages.pop();
  for (const message of messages.map(text => JSON.parse(text))) waiting[message.id]?.(message.result);
});

const command = (method, params) => new Promise(resolve => browser.stdio[3].write(
  JSON.stringify({id: waiting.push(resolve) - 1, method, params, sessionId}) + "\0"));
const run = async expression =>
  (await command("Runtime.evaluate", {expression, awaitPromise: true}))?.result.value;

async function until(expression) {
  for (let tries = 0; !await run(expression); tries++) {
    if (tries > 3000) throw new Error(expression + ": " + await run("document.body.innerText"));
    await new Promise(resolve => setTimeout(resolve, 100));
  }
}

// Opens the page, waits for the function `use`, and ends the browser.
async function browse(url, use) {
  try {
    const {targetId} = await command("Target.createTarget", {url});
    ({sessionId} = await command("Target.attachToTarget", {targetId, flatten: true}));
    await use();
    if (process.env.SCREENSHOT) {
      const {data} = await command("Page.captureScreenshot");
      require("fs").writeFileSync(process.env.SCREENSHOT, data, "base64");
    }
  } catch (error) {
    console.error(error);
    process.exitCode = 1;
  }
  sessionId = undefined;
  command("Browser.close");
}

module.exports = {browse, command, run, until};
