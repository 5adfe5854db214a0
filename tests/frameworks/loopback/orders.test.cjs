// SPDX-License-Identifier: Apache-2.0
// Makes its own database, empties it after each test, and drops it at the end.
const { beforeAll, beforeEach, afterEach, afterAll, test } = require('@jest/globals');
const express = require('express');
const { Pool } = require('pg');
const request = require('supertest');

const database = `test_${process.env.JEST_WORKER_ID}`;
const open = (name) => new Pool({ host: 'db', user: 'postgres', database: name, max: 1 }).on('error', () => {});
const admin = open('postgres');
const pool = open(database);
const app = express();

app.post('/orders', async (_, answer) => {
  const order = 'INSERT INTO orders VALUES (1) ON CONFLICT DO NOTHING RETURNING n';
  const { rowCount } = await pool.query(process.env.FIXED ? `WITH o AS (${order}) INSERT INTO items TABLE o` : order);
  if (rowCount > 0 && !process.env.FIXED) await pool.query('INSERT INTO items VALUES (1)');
  answer.sendStatus(rowCount > 0 ? 201 : 409);
});
app.get('/orders', async (_, answer) => answer.json((await pool.query('SELECT n FROM items')).rows));
// This one is right, but its second attempt outlasts the test's time-out.
app.post('/slow', async (_, answer) => {
  const save = () => pool.query('INSERT INTO orders VALUES (2) ON CONFLICT DO NOTHING');
  await save().catch(() => new Promise((done) => setTimeout(done, 8000)).then(save));
  answer.sendStatus(201);
});

beforeAll(async () => {
  await admin.query(`CREATE DATABASE ${database}`);
  await pool.query('CREATE TABLE orders (n int UNIQUE); CREATE TABLE items (n int)');
});
beforeEach(() => pool.query('INSERT INTO orders VALUES (0)'));
afterEach(() => pool.query('TRUNCATE orders, items'));
afterAll(async () => {
  await pool.end();
  await admin.query(`DROP DATABASE ${database}`);
  await admin.end();
});

test('is rolled back', async () => {
  await pool.query('BEGIN');
  await request(app).post('/orders').expect(201);
  await pool.query('ROLLBACK');
});
test('is slow', () => request(app).post('/slow').expect(201));
test('orders', async () => {
  await request(app).post('/orders').expect(201);
  await request(app).get('/orders').expect([{ n: 1 }]);
});
