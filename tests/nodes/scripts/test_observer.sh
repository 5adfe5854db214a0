#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The script under `expect`: what it sees, how it fails a run, and that it never
# passes one without having seen anything.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
cd "$folder"

# exit code, pattern, then the lines of an observer, which begins at line 8.
observe() {
    code=$1 pattern=$2
    shift 2
    cat >t.yaml <<'END'
duration: 2 s
nodes: {count: 3, program: raft-kv}
clients:
  - {name: pair, count: 2, script: 'sleep(me.index .. " ms") fact("said", {n = me.index})'}
faults: {timed: [{at: 1 s, kind: crash, nodes: n2, for: 500 ms}]}
expect:
  script: |
END
    printf '    %s\n' "$@" >>t.yaml
    expect "$code" "$seedbed" run t.yaml --out o
    says "$pattern"
}

observe 2 'in vain for the fact sad' 'on("sad", error)' \
    'local said, roles = latest("said"), latest("raft.role")' \
    'on("node.start", function() count("starts") end)' \
    'on("node.stop", function(_, node) metric("stopped", node + now()) end)' \
    'at_end("all spoke", function()' \
    '  return said[groups.pair[2]].n == 2 and roles[#nodes].term >= 1' 'end)'
expect 0 "$seedbed" run t.yaml --out o --set 'expect.may_idle=[expect.script.sad]'
grep -qE '"starts" ?: ?6' o/run.json || fail "not 6 starts"
grep -qE '"stopped" ?: ?1000000002' o/run.json || fail "n2 did not stop at 1 s"
digest=$(grep '"digest"' o/run.json)
expect 0 "$seedbed" run t.yaml --out plain --set expect.script=null
grep -qF "$digest" plain/run.json || fail "the observer changes the digest"

observe 1 'observer at 0.002.*t.yaml:9: not true: one speaker' \
    'local said = latest("said")' \
    'invariant("one speaker", function() return not said[5] end)'
mv o moved
rm t.yaml
expect 1 "$seedbed" replay moved
says 'not true: one speaker'

observe 1 't.yaml:9: assertion failed: assert\(role.role ~= 3\)' \
    'on("raft.role", function(role)' '  assert(role.role ~= 3)' 'end)'
observe 1 'found 0.4, expected 0 or at least 1' 'on("said", function() metric("share", 0.4) end)'
observe 1 'observer at 2.000.*not true: never' 'latest("said")' \
    'at_end("never", function() return false end)'
observe 1 "t.yaml:8: attempt to call a nil value \(global 'fault'\)" 'fault{}'
observe 1 't.yaml:8: endless loop' 'while true do end'
observe 2 'in vain for the fact sad' 'on("sad", error)'
says '0 facts seen; the run had node.start, .*said'
observe 0 'excused: late, again' 'on("said", function(said) excuse(said.n == 1 and "late; again" or "second") end)'
expect 0 "$seedbed" sweep t.yaml --repeat 2 --no-out
says 'excused +2 of 2 runs, such as seed 1: observer: late, again$'
observe 2 'asks for no fact' 'invariant("true", function() return true end)'

echo '    x = = 1' >>t.yaml
expect 254 "$seedbed" run t.yaml --no-out
grep -q 't.yaml:9:' stderr || fail "no line of the syntax error"
