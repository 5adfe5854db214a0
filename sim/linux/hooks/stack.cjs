// SPDX-License-Identifier: Apache-2.0
// Before each write to a socket, writes the stack that has led to it. Drivers
// send later than they are called, so that stack, the site, follows promises,
// timers and queues. "" is an unknown site.
/* global globalThis */
'use strict';
const hooks = require('async_hooks');
const fs = require('fs');
const { URL, fileURLToPath, pathToFileURL } = require('url');
const modules = /** @type {any} */ (require('module'));
const socket = /** @type {any} */ (require('net').Socket.prototype);

const OWN = /^(?!.*\/node_modules\/)\/(?!\.seedbed\/).*/gm;
/** The sites of resources and of queued callbacks. @type {WeakMap<object, string>} */
const sites = new WeakMap();
/** Resources that work for many callers, and patched types. @type {WeakSet<object>} */
const shared = new WeakSet();
/** By script: the URL of its source map, and later the map. @type {Map<string, any>} */
const maps = new Map();
/** The callback that has left a queue, and the user's frames at that time. */
let taken = /** @type {{site: string, under: string} | null} */ (null);
/** The global objects. @type {any[]} */
const realms = [];
let latest = '';
let busy = false;

const own = (/** @type {string} */ site) => String(site.match(OWN) || '');
const pathOf = (/** @type {string} */ url) => (url.startsWith('file:') ? fileURLToPath(url) : url);

/** @param {string} file @param {number} line @param {number} column @param {string} name */
function frameAt(file, line, column, name) {
  if (maps.get(file) === '') {
    const json = realms.map((one) => one.__vitest_worker__?.evaluatedModules?.getModuleSourceMapById?.(file)?.map).find(Boolean);
    if (!json) return `<generated>\t0\t${name}\n`;
    maps.set(file, { map: new modules.SourceMap(json), base: pathToFileURL(file) });
  } else if (typeof maps.get(file) === 'string') {
    const url = new URL(maps.get(file), pathToFileURL(file));
    const inline = url.protocol === 'data:';
    maps.delete(file);
    if (inline || fs.existsSync(url)) {
      const json = JSON.parse(String(inline ? require('buffer').Buffer.from(url.href.split(',')[1], 'base64') : fs.readFileSync(url)));
      const root = (json.sourceRoot || '.').replace(/\/?$/, '/');
      maps.set(file, { map: new modules.SourceMap(json), base: new URL(root, inline ? pathToFileURL(file) : url) });
    }
  }
  if (maps.has(file)) {
    const entry = maps.get(file).map.findEntry(line - 1, column - 1);
    // A compiler's helpers, such as __awaiter, have no entry.
    const known = entry.originalSource && entry.generatedLine === line - 1;
    file = known ? decodeURIComponent(new URL(entry.originalSource, maps.get(file).base).pathname) : '<generated>';
    line = known ? entry.originalLine + 1 : 0;
  }
  return `${file}\t${line}\t${name}\n`;
}

/** The lines of the user's files. @type {Map<string, string[]>} */
const texts = new Map();

/** @param {string} frame */
function textOf(frame) {
  const [file, line] = frame.split('\t');
  if (!texts.has(file)) texts.set(file, fs.existsSync(file) ? fs.readFileSync(file, 'utf8').split('\n') : []);
  return texts.get(file)?.[Number(line) - 1] || '';
}

/** A hook that calls next() is not the site. If it has waited first, the site is lost. @param {any} call */
function frameOf(call) {
  const file = pathOf(call.getFileName() || '<native>');
  const name = (call.isAsync() ? 'async ' : '') + (call.getFunctionName() || '');
  const frame = frameAt(file, call.getLineNumber() || 0, call.getColumnNumber(), name);
  const passes = own(frame) && /^\s*(?:if ?\(.*\) [{ ]*)?(?:return |await )?(next|done|cb|callback)\([^(]*$/.exec(
    textOf(frame) || textOf(`${file}\t${call.getLineNumber()}`));
  if (!passes) return frame;
  const head = textOf(frameAt(file, call.getEnclosingLineNumber?.(), call.getEnclosingColumnNumber?.(), '')) ||
    textOf(`${file}\t${call.getEnclosingLineNumber?.()}`);
  return head.match(`[(, ]${passes[1]}[):,]`) && !head.includes('async') ? '' : `<unknown>\t0\t${name}\n`;
}

/** Returns the stack if the user's code is running, and else "". */
function here() {
  const { prepareStackTrace, stackTraceLimit } = /** @type {any} */ (Error);
  try {
    busy = true;
    Object.assign(Error, { stackTraceLimit: 80, prepareStackTrace: (/** @type {any[]} */ ...all) => all[1] });
    const calls = /** @type {any} */ (new Error().stack);
    const stack = String(calls.map(frameOf).join('')).replace(/^node:(seedbed|.*_hooks)\t.*\n/gm, '');
    return own(stack.replace(/^.*\tasync .*/gm, '')) || stack.includes('<unknown>') ? stack : '';
  } finally {
    Object.assign(Error, { stackTraceLimit, prepareStackTrace });
    busy = false;
  }
}

/** Another caller may wait in a queue that is not followed, unless the driver `queues` in one that is. */
function current(queues = false) {
  const stack = here();
  const resource = hooks.executionAsyncResource();
  const site = sites.get(resource) || '';
  if (taken && taken.under === own(stack)) return taken.site;
  if (stack && !own(stack.split(/<generated>|<unknown>/)[0])) return '';
  if (stack) return (latest = stack);
  return !queues && shared.has(resource) && own(site) !== own(latest) ? '' : site;
}

/** A pool runs the next waiter on the stack of the caller that gives way. @param {any} queue */
function follow(queue) {
  const { push, shift } = queue || {};
  if (typeof push !== 'function' || typeof shift !== 'function' || shared.has(push)) return;
  const calls = (/** @type {any} */ item) => !busy && (typeof item === 'function' ||
    (item && typeof item === 'object' && ['callback', 'cb', 'resolve', 'onResult', '_callback'].some((key) => key in item)));
  queue.push = function (/** @type {any[]} */ ...items) {
    if (calls(items[0])) sites.set(items[0], current(true));
    return push.apply(this, items);
  };
  queue.shift = function (/** @type {any[]} */ ...all) {
    const item = shift.apply(this, all);
    // An EventEmitter removes a listener of once() in this way, too.
    if (calls(item) && !item.listener) taken = { site: sites.get(item) || '', under: own(here()) };
    return item;
  };
  shared.add(queue.push);
}

// Only the debugger knows the maps of code that was compiled in memory.
const session = new (require('inspector').Session)();
const files = new Map();
session.connect();
session.on('Debugger.scriptParsed', (/** @type {any} */ { params }) => {
  files.set(params.scriptId, pathOf(params.url));
  // Vitest's code begins at a negative column, and its worker may keep the map.
  if ((params.sourceMapURL || params.startColumn < 0) && own(pathOf(params.url))) maps.set(pathOf(params.url), params.sourceMapURL || '');
});
session.post('Debugger.enable');

/** A compiler may turn await into yield. A lazy query then begins outside of its function. @param {any} generators */
function followYield(generators) {
  const { next } = generators;
  generators.next = function (/** @type {any[]} */ ...all) {
    const step = next.apply(this, all);
    const then = !step.done && !require('util').types.isPromise(step.value) && step.value?.then;
    if (typeof then !== 'function') return step;
    Object.assign(globalThis, { seedbedGenerator: this });
    session.post('Runtime.evaluate', { expression: 'seedbedGenerator' }, (/** @type {any[]} */ ...[, { result }]) =>
      session.post('Runtime.getProperties', result, (/** @type {any[]} */ ...[, { internalProperties }]) => {
        const at = internalProperties.find((/** @type {any} */ one) => /Location/.test(one.name)).value.value;
        const site = frameAt(files.get(at.scriptId), at.lineNumber + 1, at.columnNumber + 1, '');
        Reflect.set(step.value, 'then', (/** @type {any[]} */ ...both) => {
          if (own(site)) taken = { site: (latest = site), under: own(here()) };
          return then.apply(step.value, both);
        });
      }));
    return step;
  };
}

/** Whatever the hooks of mongoose wait for, the work after them is their caller's. @param {any} runner */
function followHooks(runner) {
  const { execPre } = runner || {};
  if (typeof execPre !== 'function') return;
  const resume = (/** @type {Function} */ work, site = current()) => (/** @type {any[]} */ ...all) => {
    const outer = taken;
    if (own(latest) !== own(site)) latest = ''; // both callers may now wait in one queue
    taken = { site, under: own(here()) };
    try {
      return work(...all);
    } finally {
      taken = outer;
    }
  };
  runner.execPre = function (/** @type {any[]} */ ...all) {
    return execPre.apply(this, all.map((one, i) => (i > 1 && typeof one === 'function' ? resume(one) : one)));
  };
}

for (const [name, { exports }] of Object.entries(modules._cache)) {
  if (name.endsWith('/kareem/index.js')) followHooks(exports.prototype);
  const members = /que|list/i.test(name) ? Object.values(Object.getOwnPropertyDescriptors(exports || {})) : [];
  for (const { value } of members) follow(typeof value === 'function' ? value.prototype : value);
}
hooks.createHook({
  init(/** @type {number} */ _id, /** @type {string} */ type, /** @type {number} */ _trigger, /** @type {any} */ resource) {
    // Jest gives each file its own built-in types.
    if (type === 'PROMISE' && !shared.has(resource.constructor)) {
      shared.add(resource.constructor);
      realms.push(resource.constructor.constructor('return this')());
      follow(resource.constructor.constructor('return Array.prototype')());
      followYield(resource.constructor.constructor('return (function* () {}).constructor.prototype.prototype')());
    }
    if (type === 'Immediate') shared.add(resource);
    if (!busy && !/^(TCP|TLS|PIPE)(SERVER)?WRAP|^HTTPINC/.test(type)) sites.set(resource, current());
  },
  before() { taken = null; },
}).enable();
(async () => {})(); // the global Promise may be a library's

const { write, _writeGeneric: send } = socket;
socket.write = function (/** @type {any[]} */ ...all) {
  const site = current();
  sites.set(this, own(sites.get(this) ?? site) === own(site) ? site : '');
  return write.apply(this, all);
};
socket._writeGeneric = function (/** @type {any[]} */ ...all) {
  if (!this.connecting && this._handle) {
    const site = sites.get(this) || '';
    sites.delete(this);
    sites.set(this._handle, site); // the answer continues this work
    shared.add(this._handle);
    fs.writeSync(0x5eedbed, `${site}\n`);
  }
  return send.apply(this, all);
};
