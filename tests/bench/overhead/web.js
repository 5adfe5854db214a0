// SPDX-License-Identifier: Apache-2.0
// A small JSON service. /count says how many requests it has served.
"use strict";
let served = 0;
require("http").createServer((request, answer) => {
  if (request.url === "/count") {
    answer.end(`${served}`);
    return;
  }
  const items = [1, 2, 3].map(n => ({n, name: "item " + n}));
  const body = JSON.stringify({id: 1e6 + ++served, items});
  answer.writeHead(200, {"content-type": "application/json", "content-length": body.length}).end(body);
}).listen(Number(process.env.PORT), process.env.BIND, () => console.log("listening"));
