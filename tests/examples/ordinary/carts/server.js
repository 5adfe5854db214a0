// SPDX-License-Identifier: Apache-2.0
// Keeps shopping carts in Redis: /carts/NAME and /carts/NAME/ITEM.
const http = require('http');
const Redis = require('ioredis');

const redis = new Redis({host: 'redis', commandTimeout: 1000, socketTimeout: 2000,
  connectTimeout: 2000, enableOfflineQueue: false, autoResendUnfulfilledCommands: false});
redis.on('error', error => console.error(error.message));

const server = http.createServer(async (request, response) => {
  const [, , cart, item] = request.url.split('/');
  try {
    if (request.method === 'PUT') await redis.sadd(cart, item);
    if (request.method === 'DELETE') await (item ? redis.srem(cart, item) : redis.del(cart));
    response.end(JSON.stringify({items: (await redis.smembers(cart)).sort()}));
  } catch (error) {
    response.writeHead(500).end('{}');
  }
});
server.listen(3000);
