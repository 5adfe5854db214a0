#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Playwright drives Chromium across a kill of the server, and the run repeats.
# The argument is the folder of the npm package playwright-core.
set -eu
package=$(realpath "$1")
. "${srcdir:-.}/tests/sim/linux/commands.sh"

cat >server.js <<'END'
const form = '<form action=/greet><input name=who><button>send</button></form>';
require('http').createServer((request, response) => {
    const who = new URL(request.url, 'http://n1').searchParams.get('who');
    response.writeHead(200, {'content-type': 'text/html'});
    response.end(who ? `<h1></h1><script>document.querySelector('h1').append('hello ${who}')</script>` : form);
}).listen(8080);
END
cat >test.mjs <<'END'
import {execSync} from 'child_process';
import {chromium} from './playwright/index.mjs';

const browser = await chromium.launch({executablePath: '/usr/bin/chromium'});
const page = await browser.newPage();
for (const who of ['before', 'after']) {
    await page.goto('http://n1:8080/');
    await page.fill('input', who);
    await page.click('button');
    console.log(await page.getByText('hello').innerText());
    execSync('seedbed-fault "kind: kill, nodes: n1, for: 1 s"; sleep 3');
}
console.log('picture', (await page.screenshot()).length);
await browser.close();
END
cat >s.yaml <<END
duration: 300 s
nodes: {count: 1, command: exec node server.js, share: [server.js]}
clients:
  - start: 1 s
    command: exec node test.mjs
    share: {test.mjs: test.mjs, playwright: "$package", /etc/chromium.d: /etc/chromium.d, /etc/fonts: /etc/fonts}
END
run 0
printed 'hello before'
printed 'hello after'
printed 'picture [0-9]{4}'
expect 0 "$seedbed" replay run
