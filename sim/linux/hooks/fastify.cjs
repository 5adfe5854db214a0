// SPDX-License-Identifier: Apache-2.0
// Marks the requests of Fastify's inject(), and sends those that Seedbed asks for.
'use strict';
const { Buffer } = require('buffer');
const { closeSync, openSync, readFile, writeFileSync } = require('fs');

const FILE = '/dev/seedbed-marks';
const FAILED = { statusCode: 500, headers: {} };

/** @type {(file: number, line: string, headers: object, body?: string | Uint8Array) => void} */
function write(file, line, headers, body) {
  const bytes = Buffer.from(body || '');
  const lines = [line, `content-length: ${bytes.length}`];
  for (const [name, values] of Object.entries(headers)) {
    if (values !== undefined && !/^(content-length|transfer-encoding)$/.test(name)) {
      lines.push(...[].concat(values).map((value) => `${name}: ${value}`.replace(/[\r\n]/g, ' ')));
    }
  }
  writeFileSync(file, Buffer.concat([Buffer.from(lines.join('\r\n') + '\r\n\r\n', 'latin1'), bytes]));
}

/** @type {(file: number, answer: any) => void} */
const reply = (file, answer) => write(file, `HTTP/1.1 ${answer.statusCode} -`, answer.headers, answer.rawPayload);

/** @type {(bytes: any) => object} */
function parse(bytes) {
  const size = bytes.indexOf('\r\n\r\n');
  const [line, ...lines] = bytes.toString('latin1', 0, size).split('\r\n');
  const [method, url] = line.split(' ');
  const headers = Object.fromEntries(lines.map((one) => one.split(/: *(.*)/)));
  return { method, url, headers, payload: bytes.subarray(size + 4) };
}

/** @type {(file: number, answer: any, send: (bytes: Uint8Array) => Promise<any>) => Promise<void>} */
async function end(file, answer, send) {
  reply(file, answer);
  // While the test is held, the application's own work goes on.
  const bytes = await require('util').promisify(readFile)(file);
  return bytes.length ? end(file, await send(bytes), send) : closeSync(file);
}

/** A read in the pool of threads would keep the process from exiting.
 * @type {(send: (bytes: Uint8Array) => Promise<any>) => void} */
function awaitTwin(send) {
  const fd = openSync(`${FILE}-twin`, 'r+'), parts = [];
  const pipe = new (require('net').Socket)({ fd, readable: true, writable: true, allowHalfOpen: true });
  pipe.unref().on('data', (part) => parts.push(part)).on('end', async () => {
    if (parts.length) reply(fd, await send(Buffer.concat(parts)));
    pipe.destroy();
  });
}

/** Returns the body of a request. A stream is read, and then given back.
 * @type {(request: any) => Promise<string | Uint8Array>} */
async function bodyOf(request) {
  const { payload } = request._lightMyRequest, parts = [];
  if (!payload || !payload.resume) return payload;
  payload.removeAllListeners('end');
  for await (const part of payload) parts.push(Buffer.from(part));
  request.push(Buffer.concat(parts));
  request.push(null);
  return Buffer.concat(parts);
}

/** @param {any} fastify */
module.exports = (fastify) => {
  const { inject } = fastify;
  fastify.inject = function (options, callback) {
    // The options are complete only when the chain dispatches its request.
    const chain = inject.call(this, options), { dispatch, end: start } = chain;
    const tell = (result, to) => to ? void result.then((answer) => to(null, answer), to) : result;
    let file, promise = null;
    if (!dispatch || chain._promise !== null) {
      // A closed instance returns a rejected promise.
      if (start) writeFileSync(FILE, `#aside fastify: version ${fastify.version} has another inject()\n`);
      return tell(chain, callback);
    }
    writeFileSync(FILE, '#hook fastify\n');
    chain.dispatch = (request, response) => fastify.ready().then(() => bodyOf(request)).then((body) => {
      awaitTwin(send);
      file = openSync(FILE, 'r+');
      write(file, `${request.method} ${request.url} HTTP/1.1`, request.headers, body);
      dispatch(request, response);
    }).catch((error) => response.emit('error', error));
    chain.end = (to) => tell(start.call(chain), to);
    const send = (bytes) => inject.call(this, { remoteAddress: chain.option.remoteAddress, ...parse(bytes) }).catch(() => FAILED);
    Object.defineProperty(chain, '_promise', {
      get: () => promise,
      set(first) {
        promise = first.catch(() => FAILED).then((answer) => file && end(file, answer, send)).then(() => first);
      },
    });
    return tell(chain, callback);
  };
};
