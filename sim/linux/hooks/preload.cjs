// SPDX-License-Identifier: Apache-2.0
// Every Node.js of the tests loads this file first.
'use strict';

// Fastify announces each instance, also from inside of Jest's own loader.
if (require('module').builtinModules.includes('diagnostics_channel')) {
  // Node.js would forget a channel that has no reference.
  exports.channel = require('diagnostics_channel').channel('fastify.initialization');
  exports.channel.subscribe(({ fastify }) => require('./fastify.cjs')(fastify));
}

// With an option for Node.js, Mocha runs its tests in a child process.
const runner = /\/_?(mocha|jest)(\/lib\/cli\/cli)?(\.[cm]?js)?$/.exec(process.argv[1] || '');
if (runner) require('./runners.cjs')(runner[1]);
