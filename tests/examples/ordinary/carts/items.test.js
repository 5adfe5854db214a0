// SPDX-License-Identifier: Apache-2.0
const {test, expect, beforeAll} = require('@jest/globals');
const {setTimeout: sleep} = require('timers/promises');

const call = (method, path) => fetch(`http://api:3000/carts/${path}`, {method});
const items = async cart => (await (await call('GET', cart)).json()).items;

beforeAll(() => sleep(500));

test('a new cart is empty', async () => {
  expect(await items('ann')).toEqual([]);
});

test('adds an item', async () => {
  expect((await call('PUT', 'bob/tea')).status).toBe(200);
  expect(await items('bob')).toEqual(['tea']);
});

test('removes an item', async () => {
  await call('PUT', 'cem/tea');
  await call('PUT', 'cem/jam');
  await call('DELETE', 'cem/tea');
  expect(await items('cem')).toHaveLength(1);
});
