// SPDX-License-Identifier: Apache-2.0
// Callers that compete for one connection. The types shift the lines.
interface Client {
  query(text: string, done?: () => void): Promise<unknown>;
  release(): void;
}

const url = 'postgres://postgres@db/postgres';
const pool = new (require('pg').Pool)({ connectionString: url, max: 1 });
const knex = require('knex')({ client: 'pg', connection: url, pool: { min: 0, max: 1 } });
const sequelize = new (require('sequelize'))(url, { logging: false, pool: { max: 1 } });
const Row = sequelize.define('t_model', {}, { freezeTableName: true, timestamps: false });

// mongoose runs its hooks with this library.
const hooks = new (require('kareem'))();
hooks.pre('now', function (next: () => void) {
  next();
});
hooks.pre('later', function (next: () => void) {
  setTimeout(() => {
    next();
  });
});
hooks.pre('query', async function (next: () => void) {
  await pool.query('SELECT * FROM t_inside'); // at t_inside
  return next();
});
const unseen = hooks.execPre.bind(hooks); // like a copy that Jest has loaded
const save = pool.query.bind(pool);
require('express'); // its modules have getters that throw

async function handle(): Promise<void> {
  const fresh = pool.query('SELECT * FROM t_fresh'); // at t_fresh
  await fresh;
  const client: Client = await pool.connect();
  const waiter = pool.query('SELECT * FROM t_waiter'); // at t_waiter
  const next = pool.query('SELECT * FROM t_next'); // at t_next
  client.query('SELECT * FROM t_first', () => {}); // at t_first
  await client.query('SELECT * FROM t_queued'); // at t_queued
  client.release();
  await Promise.all([
    waiter,
    next,
    Row.create({ id: 1 }), // at t_model
    sequelize.query('SELECT * FROM t_rival'), // at t_rival
  ]);
  await knex('t_knex').insert({ id: 1 }); // at t_knex
  unseen('now', null, [], save.bind(null, 'SELECT * FROM t_hook', [])); // at t_hook
  unseen('later', null, [], save.bind(null, 'SELECT * FROM t_lost', [])); // no t_lost
  hooks.execPre('later', null, [], save.bind(null, 'SELECT * FROM t_timer', [])); // at t_timer
  hooks.execPre('query', null, [], save.bind(null, 'SELECT * FROM t_awaited', [])); // at t_awaited
  hooks.execPre('query', null, [], save.bind(null, 'SELECT * FROM t_twin', [])); // at t_twin
  await new Promise((done) => setTimeout(done, 100));
  await fetch('http://web:8080/t_fetch'); // at t_fetch
  await new Promise((done) => require('http').get('http://web:8080/t_http', done)); // at t_http
}

require('http').createServer((_: unknown, answer: { end(): void }) => {
  handle().then(() => answer.end());
}).listen(8080);
