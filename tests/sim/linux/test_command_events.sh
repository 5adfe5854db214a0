#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A failed run with Linux programs is made once, and has its last events.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

printf '#!/bin/sh\necho >>"%s"\nexec "%s" "$@"\n' "$folder/starts" \
    "$build/tests/nodes/echo" >counted
chmod +x counted
cat >s.yaml <<'YAML'
duration: 9 s
expect: {linearizable: false, may_idle: [clients.1]}  # Its read stays open.
nodes:
  groups:
    - {name: counted, count: 1, program: ./counted, isolation: process}
    - {name: linux, count: 1, command: sleep 99}
clients:
  - count: 2
    background: true
    script: |
      while true do
        local op = require("history").invoke("write", "k", 1)
        sleep "10 ms"
        if now() < duration "3 s" then op:ok() else op:fail() end
      end
  - {on: n2, script: 'local op = require("history").invoke("read", "j") sleep "9 s"', background: true}
faults: {timed: [{at: 2995 ms, kind: crash, nodes: n2}]}
YAML
run 0
passing=$(wc -l <starts)

# options: last_events.txt is a piece of the trace, from a single run. Only a
# stall needs more runs, for its explanation.
fails_once() {
    rm starts
    run 1 --trace text "$@"
    grep -q '"stall"' run/run.json || [ "$(wc -l <starts)" -eq "$passing" ] ||
        fail "the run was repeated"
    first=$(grep -nxF -m1 -- "$(head -1 run/last_events.txt)" run/trace.txt)
    tail -n "+${first%%:*}" run/trace.txt | head -n "$(wc -l <run/last_events.txt)" |
        cmp - run/last_events.txt || fail "the trace has other events"
}

fails_once --set 'nodes.groups.linux.command="sleep 4; echo panic: x; sleep 1; echo y"' \
    --set 'faults.timed=[{at: 4500 ms, kind: pause, nodes: n1, for: 1 s}]'
tail -n 3 run/last_events.txt | grep -q 'panic: x' || fail "the end is missing"
says 'and then +\| y$'
says 'pause 0 of 1' # the last words change no count

fails_once --set 'expect.criteria=[availability >= 90 %]'
awk '{ at = substr($0, 2) + 0; before += at < 2.9 }
    END { exit !(before > 100 && at > 4 && at < 7) }' run/last_events.txt ||
    fail "last_events.txt does not show the beginning of the failure"
