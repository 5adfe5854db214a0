// SPDX-License-Identifier: Apache-2.0
// Prints SQL that adds 100 findings and 3,000 requests to the database of a test.
"use strict";
const odd = `"></pre><img src=x>&lt;%s`;
const ask = (name, role, more) => ({caller: "api", service: "db", name, content: name, role,
                                    end: "answered", answer: "OK", fault: "", ...more});
const many = (count, make) => Array.from({length: count}, (_, n) => make(n));
const side = (answer, ...rest) => ({lines: [{at_ns: 0, host: odd, text: odd}], later: [
  {name: "GET /same", status: "200"}, {name: "GET /labels", status: "200", content: answer},
], exchanges: [
  ask("POST /labels", "commits", {caller: "tests", service: "api", of_test: 1, answer, ended_ns: 1e6}),
  ...many(100, n => ask(`SELECT FROM t${n}`, "reads")), ...rest.flat(),
].map((one, n) => ({began_ns: n, ended_ns: n, ...one}))});
const insert = more => ask("INSERT INTO label", "commits", more);
const update = time => ask("UPDATE repo", "commits", {content: `UPDATE repo ${time} ${odd}`});
const job = ask("DELETE FROM job", "commits", {caller: "worker", background: 1});
const detail = JSON.stringify({
  level: "bug", kind: odd, what: odd, cause: odd, notes: [odd], fault: "closed", tests: [{name: odd, message: odd}],
  without: side("201 id 4", insert(), update("10:00:01"), ask("GET a", "reads"), job,
                ask("PUBLISH news", "commits", {service: odd})),
  with: side("201 id 5", insert({fault: "request-close", once: 0xabcdef01}),
             many(20, () => ask("a connection", "prepares", {end: "refused"})),
             many(3, () => ask("the login", "prepares")), insert(), job, update("10:00:02"), ask("GET a", "reads"),
             many(9, n => ask(`POLL ${n}`, "reads", {caller: "worker", background: 1, idle: 1}))),
  tables: [{table: odd, verdict: "doubled", before: 3, without: 4, with: 5,
            without_rows: ["+ id=4, a=1, b=1"], with_rows: ["+ id=4, a=1, b=2", "+ id=5 " + odd]}]});
const add = (table, ...values) => console.log(`INSERT INTO ${table} VALUES ('${values.join("','")}');`);

// As in an older database, the symptoms are those of request_tries.
console.log("BEGIN; DROP TABLE try_symptoms; ALTER TABLE request_tries DROP excused;");
for (let n = 1; n <= 3000; n++) {
  add("requests", n, n, `POST /${n % 30} ${odd}`, "api", "db", `SELECT ${n} ${odd}`, 1, 3);
  add("request_tries", n, "lost-request", n > 1 ? "survived" : "admitted", "", 0, "", "", "", 0);
  if (n <= 200) add("request_tries", n, "closed", n > 1 ? "suspect" : "bug", `kind ${n % 100}`,
                    999 - n, odd, odd, n <= 100 ? detail : "", 0);
}
console.log("COMMIT;");
