#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The steps of a report in Chromium: from a failure back to its cause.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires chromium node
disable_tools gnuplot
cd "$folder"
. "$srcdir/tests/sim/report/forgetful.sh"

expect 1 "$seedbed" run forgetful.yaml --out short
expect 0 "$seedbed" report short
timeout 300 node "$srcdir/tests/sim/report/browse_steps.js" "file://$folder/short/report.html" short >stdout
says '^all is well$'

cat >many.yaml <<'END'
duration: 1 s
nodes:
  count: 50
  script: |
    inspect(function() return {leader = me.id == 30 and 30 or 1} end)
    sleep("100 ms")
    assert(me.id ~= 2)
END
expect 1 "$seedbed" run many.yaml --out many
timeout 300 node "$srcdir/tests/sim/report/browse_steps.js" "file://$folder/many/report.html" many >stdout
says '^all is well$'

# A long run keeps its end.
expect 1 "$seedbed" run echo-ring --set duration=700s --set 'expect={criteria: [messages_sent <= 1]}' --out long
expect 0 "$seedbed" report long
[ "$(wc -c <long/report.html)" -le 10000000 ] || fail "the page has more than 10 MB"
timeout 300 node "$srcdir/tests/sim/report/browse_steps.js" "file://$folder/long/report.html" long >stdout
says '^all is well$'
