// SPDX-License-Identifier: Apache-2.0
// browse.js URL SERVICES: uses the page in Chromium.
"use strict";
const [url, services] = process.argv.slice(2);
const {browse, run, until} = require("../../helpers/chromium.js");
const post = (path, body) => run(`ask("api/${path}", ${JSON.stringify(body)})`);
const shows = text => until(`document.body.innerText.includes(${JSON.stringify(text)})`);

async function logIn(password) {
  await shows("Password");
  await run(`$("#login").user.value = "ann"; $("#login").password.value = "${password}";
             $("button").click()`);
}

async function main() {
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
}

browse(url, main);
