// SPDX-License-Identifier: Apache-2.0
// The order service. POST /orders is idempotent by the order's id, so callers may repeat it.
const crypto = require('node:crypto');
const express = require('express');
const Redis = require('ioredis');
const { Pool } = require('pg');

const log = (msg, more) => console.log(JSON.stringify({ time: new Date().toISOString(), msg, ...more }));
const db = new Pool({ connectionString: process.env.DATABASE_URL, connectionTimeoutMillis: 2000, query_timeout: 3000 });
const cache = new Redis(process.env.REDIS_URL, { enableOfflineQueue: false, commandTimeout: 200 });
db.on('error', (e) => log('idle database connection lost', { error: e.message }));
cache.on('error', (e) => log('cache unavailable', { error: e.message }));

async function charge(order) {
  for (let attempt = 1; ; attempt++) {
    try {
      const reply = await fetch(`${process.env.PAYMENTS_URL}/charges`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', 'idempotency-key': crypto.randomUUID() },
        body: JSON.stringify({ order: order.id, cents: order.cents }),
        signal: AbortSignal.timeout(1000),
      });
      if (!reply.ok) throw new Error(`status ${reply.status}`);
      return await reply.json();
    } catch (e) {
      log('charge failed', { order: order.id, attempt, error: e.message });
      if (attempt === 3) throw e;
    }
  }
}

const app = express();
app.use(express.json());

app.get('/health', async (req, res) => {
  await db.query('SELECT 1 FROM orders LIMIT 1');
  res.json({ ok: true });
});

app.post('/orders', async (req, res) => {
  const { id, cents } = req.body ?? {};
  if (typeof id !== 'string' || !Number.isInteger(cents) || cents <= 0) return res.status(400).json({ error: 'bad order' });
  await db.query('INSERT INTO orders (id, cents) VALUES ($1, $2) ON CONFLICT DO NOTHING', [id, cents]);
  const order = (await db.query('SELECT * FROM orders WHERE id = $1', [id])).rows[0];
  if (order.status === 'paid') return res.json({ id, status: 'paid' });
  const paid = await charge(order);
  await db.query(
    `WITH paid AS (UPDATE orders SET status = 'paid', charge_id = $2 WHERE id = $1 RETURNING id)
     INSERT INTO outbox (order_id, topic) SELECT id, 'shipments' FROM paid ON CONFLICT DO NOTHING`,
    [id, paid.id]);
  log('order paid', { order: id, charge: paid.id });
  res.status(201).json({ id, status: 'paid' });
});

app.get('/orders/:id', async (req, res) => {
  const cached = await cache.get(`order:${req.params.id}`).catch(() => null);
  if (cached) return res.json(JSON.parse(cached));
  const order = (await db.query('SELECT id, cents, status FROM orders WHERE id = $1', [req.params.id])).rows[0];
  if (!order) return res.status(404).json({ error: 'no such order' });
  if (order.status === 'paid') cache.set(`order:${order.id}`, JSON.stringify(order), 'EX', 60).catch(() => {});
  res.json(order);
});

app.use((e, req, res, next) => {
  log('request failed', { path: req.path, error: e.message });
  res.status(503).json({ error: e.message });
});

app.listen(process.env.PORT ?? 3000, process.env.HOST, () => log('listening'));
