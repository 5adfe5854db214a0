// SPDX-License-Identifier: Apache-2.0
// Stands in for the payment provider. A repeated idempotency key returns the first charge.
const express = require('express');

const charges = new Map();
const app = express();
app.use(express.json());
app.get('/health', (req, res) => res.json({ ok: true }));
app.get('/charges', (req, res) => res.json([...charges.values()]));
app.post('/charges', (req, res) => {
  const key = req.get('idempotency-key');
  if (!charges.has(key)) {
    charges.set(key, { id: charges.size + 1, order: req.body.order, cents: req.body.cents });
    console.log(`charged ${req.body.cents} for ${req.body.order}, key ${key}`);
  }
  setTimeout(() => res.json(charges.get(key)), 50); // the card network
});
app.listen(process.env.PORT ?? 4000, process.env.HOST, () => console.log('listening'));
