// SPDX-License-Identifier: Apache-2.0
// browse.js URL SERVICES: uses the page through the DevTools protocol on a pipe.
"use strict";
const [url, services] = process.argv.slice(2);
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
  for (const message of messages.map(JSON.parse)) waiting[message.id]?.(message.result);
});

const command = (method, params) => new Promise(resolve => browser.stdio[3].write(
  JSON.stringify({id: waiting.push(resolve) - 1, method, params, sessionId}) + "\0"));
const run = async expression =>
  (await command("Runtime.evaluate", {expression, awaitPromise: true}))?.result.value;
const post = (path, body) => run(`ask("api/${path}", ${JSON.stringify(body)})`);
const shows = text => until(`document.body.innerText.includes(${JSON.stringify(text)})`);

async function until(expression) {
  for (let tries = 0; !await run(expression); tries++) {
    if (tries > 600) throw new Error(expression + ": " + await run("document.body.innerText"));
    await new Promise(resolve => setTimeout(resolve, 100));
  }
}

async function logIn(password) {
  await shows("Password");
  await run(`$("#login").user.value = "ann"; $("#login").password.value = "${password}";
             $("button").click()`);
}

async function main() {
  const {targetId} = await command("Target.createTarget", {url});
  ({sessionId} = await command("Target.attachToTarget", {targetId, flatten: true}));
  const markup = "<img src=x onerror=window.ran=1>", script = "</td><script>ran=1</script>";
  await logIn("wrong");
  await shows("password is wrong");
  await logIn("pw");
  await shows("live");
  await shows("normal");
  if (services === "all") {
    await post("experiments/create", {name: markup, nodes: ["a"]});
    await until(`$("#experiments").innerText.includes("${markup}")`);
    await run("location.reload(); document.body.remove()"); // now it comes from the list
    await logIn("pw");
    await shows(markup);
    await post("experiments/create", {name: script, nodes: ["a"]});
    await post("experiments/stop", {id: 1});
    await until(`$("#experiments").innerText.includes("cancelled")`);
  }
  await post("events/publish", {topic: "news", data: script});
  await shows(`"${script}"`);
  await until(`!window.ran && !$("main img, main script") &&
               $("section").hidden === ${services !== "all"}`);
  if (process.env.SCREENSHOT) {
    const {data} = await command("Page.captureScreenshot");
    require("fs").writeFileSync(process.env.SCREENSHOT, data, "base64");
  }
}

main().catch(error => { console.error(error); process.exitCode = 1; }).finally(() => {
  sessionId = undefined;
  command("Browser.close");
});
