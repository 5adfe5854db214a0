#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The script of a report takes the run folder from the address of the page.
# shellcheck disable=SC2154  # $srcdir comes from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

requires node
expect 0 node -e 'var code = {textContent: "/a/seedbed replay /old",
        addEventListener: function () {}};
    location = {protocol: "file:", pathname: "/new%20one/report.html"};
    addEventListener = function () {};
    document = {documentElement: {classList: new Set()},
        getElementById: function () { return code; },
        querySelectorAll: function () { return []; }};
    process.on("exit", function () { console.log(code.textContent); });
    eval(require("fs").readFileSync(process.argv[1], "utf8"));
' "$srcdir/sim/report/report.js"
says "^/a/seedbed replay '/new one'$"
