// SPDX-License-Identifier: Apache-2.0
// Ends a test runner between two tests, so that it prints its usual report.
'use strict';
const { existsSync, realpathSync, writeFileSync } = require('fs');

const ends = () => existsSync('/dev/seedbed-marks-end');
/** @type {Record<string, (load: (name: string) => any) => void>} */
const runners = {
  mocha(load) {
    const { prototype } = load('mocha').Runner;
    const { emit } = prototype;
    prototype.emit = function (/** @type {any[]} */ ...args) {
      if (args[0] === 'test end' && ends()) {
        this.abort(); // only takes effect after the present group
        for (const test of args[1].parent.tests) test.pending = test.pending || !test.state;
      }
      // Mocha names the error only at its end. It would have ended a server.
      if (args[0] === 'fail' && args[2] && args[2].uncaught && args[2].name !== 'AssertionError') {
        console.error(`Uncaught ${args[2].name}: ${args[2].message}`);
      }
      return emit.apply(this, args);
    };
  },
  jest(load) {
    let over = false; // Jest drops the results of the file that it interrupts
    load('jest-watcher').TestWatcher.prototype.isInterrupted = () => over;
    const environment = load('jest-environment-node');
    (environment.default || environment).prototype.handleTestEvent = (/** @type {any} */ event) => {
      if (event.name === 'setup') over = ends();
      if (/^(test|run_describe)_start$/.test(event.name) && ends()) (event.test || event.describeBlock).mode = 'skip';
    };
  },
};

module.exports = (/** @type {string} */ name) => {
  try {
    runners[name](require('module').createRequire(realpathSync(process.argv[1])));
    writeFileSync('/dev/seedbed-marks', `#ends ${name}\n`);
  } catch {
    // Without the note, Seedbed does not count on an early end.
  }
};
