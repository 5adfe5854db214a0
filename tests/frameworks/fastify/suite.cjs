// SPDX-License-Identifier: Apache-2.0
// Unless it is FIXED, an order can stay without its line.
const assert = require('assert'), { Pool } = require('pg'), { Readable } = require('stream');

module.exports = (fastify, test, after) => {
  const app = fastify(), db = new Pool({ host: 'db', user: 'postgres' }).on('error', () => {});
  const order = 'INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING';
  app.addHook('onReady', async () => void await db.query('CREATE TABLE orders (name text UNIQUE); CREATE TABLE lines (name text)'));
  app.post('/echo', async (request) => request.body);
  app.get('/orders', async () => (await db.query('TABLE lines')).rows);
  app.post('/orders', async ({ body }, reply) => {
    const { rowCount } = await db.query(
      process.env.FIXED ? `WITH one AS (${order} RETURNING name) INSERT INTO lines TABLE one` : order, [body.name]);
    if (rowCount && !process.env.FIXED) await db.query('INSERT INTO lines VALUES ($1)', [body.name]);
    return reply.code(rowCount ? 201 : 409).send({});
  });
  test('orders', async () => {
    assert.equal((await app.inject().post('/orders').body({ name: 'a' })).statusCode, 201);
    assert.equal((await app.inject('/orders')).json().length, 1);
  });
  test('a stream and a callback', async () => {
    const options = { method: 'POST', url: '/echo', headers: { 'content-type': 'text/plain' }, body: Readable.from(['a', 'b']) };
    assert.equal(await new Promise((done) => app.inject(options, (error, answer) => done(error || answer.body))), 'ab');
  });
  after(() => db.query('TRUNCATE orders, lines').finally(() => db.end()));
};
