// SPDX-License-Identifier: Apache-2.0
const {test, expect, beforeAll} = require('@jest/globals');
const {setTimeout: sleep} = require('timers/promises');

const call = (method, path) => fetch(`http://api:3000/carts/${path}`, {method});

beforeAll(() => sleep(500));

test.each(['dan', 'eve'])('keeps the cart of %s between visits', async cart => {
  expect((await call('PUT', `${cart}/tea`)).ok).toBe(true);
  await sleep(3000);
  expect(await (await call('GET', cart)).json()).toEqual({items: ['tea']});
});

test('empties a cart', async () => {
  await call('PUT', 'fay/tea');
  await expect(call('DELETE', 'fay').then(reply => reply.json())).resolves.toEqual({items: []});
});
