// SPDX-License-Identifier: Apache-2.0
// Logs one exception, and then does what its argument names.
const ways = {
  pay() { return undefined.price; },
  async load() { require('fs').readFileSync('/tmp/order-' + Math.random()); },
  connect() { require('net').connect(9, '127.0.0.1'); },
  leave() { console.log('no config'); process.exit(1); },
};
console.log('up');
console.error(new RangeError('only logged'));
setTimeout(ways[process.argv[2]], process.argv[3] || 0);
