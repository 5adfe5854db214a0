// SPDX-License-Identifier: Apache-2.0
// The routes for `races` in common.sh, with supertest or Fastify. /shared is correct, but gets the test's connection.
const assert = require('assert'), { test } = require('node:test'), { Pool } = require('pg');

test('teams', async () => {
  const pool = new Pool({ host: 'db', user: 'postgres' }), shared = await pool.connect();
  const app = require(process.argv[2])();
  app.post('/:route', async ({ params: { route } }, answer) => {
    const db = route === 'shared' ? shared : await pool.connect();
    await db.query('BEGIN');
    if (route !== 'racy' || process.env.FIXED) await db.query('SELECT pg_advisory_xact_lock(1)');
    const { rowCount } = await db.query('SELECT name FROM teams WHERE name = $1', [route[0]]);
    if (!rowCount) await db.query('INSERT INTO teams VALUES ($1)', [route[0]]);
    await db.query('COMMIT');
    if (db !== shared) db.release();
    return answer.status(rowCount ? 409 : 201).send({});
  });
  await pool.query('CREATE TABLE teams (name text)');
  try {
    for (const route of ['/racy', '/locked', '/shared']) {
      assert.equal((await (app.inject ? app.inject() : require('supertest')(app)).post(route)).statusCode, 201);
    }
  } finally {
    shared.release();
    await pool.end();
  }
});
