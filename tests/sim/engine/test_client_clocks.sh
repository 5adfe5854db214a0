#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Faults of clocks hit the clients that they name. A fault without targets is named.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires_commands

cd "$folder"
cat >s.yaml <<'END'
duration: 9 s
nodes: {count: 1, zones: [a], command: sleep 99}
clients:
  - {name: app, zone: a, command: 'a=$(date +%s); sleep 4; test $(($(date +%s) - a)) = 4'}
  - {script: 'sleep("4 s")'}
END
step() {
    rm -rf run
    expect "$1" "$seedbed" run s.yaml --out run --trace text --set "faults.timed=[{at: 1 s, kind: clock-step, nodes: $2, amount: -1 h}]"
}
for nodes in clients c2 app '[zone:a, app:1]'; do
    step 1 "$nodes"
    [ ! -s stderr ] || fail "$nodes: $(cat stderr)"
done
for nodes in all zone:a c3 '[zone:a, c3]'; do
    step 0 "$nodes"
done

# With a clock that runs slow, the client does not finish in time.
set -- s.yaml --no-out --set 'clients=[{script: sleep("8500 ms") error("woken")}]'
expect 1 "$seedbed" run "$@" --set 'faults.timed=[{at: 0 s, kind: clock-drift, nodes: all, amount: -100000 ppm}]'
"$seedbed" run "$@" --set 'faults.timed=[{at: 0 s, kind: clock-drift, nodes: c2, amount: -100000 ppm}]' >stdout || :
says_not woken

# misses FAULT REASON [OPTION]: without a REASON, the fault is possible.
misses() {
    code=0
    "$seedbed" run s.yaml --no-out --set "faults.$1" ${3:+"$3"} >stdout 2>stderr || code=$?
    says '^(PASS|UNKNOWN) '
    if [ -n "$2" ]; then
        [ $code = 2 ] || fail "$1: exit code $code"
        says "^  faults\.${1%%=*}\.0 .*(hit no node|made no difference): $2\$"
    else
        says_not 'only nodes|has no clients|no leader is known|no other node|no effect on Linux'
    fi
}
misses 'timed=[{at: 1 s, kind: disk-full, nodes: [n1, app]}]' 'it hits only nodes, not clients'
misses 'timed=[{at: 1 s, kind: pause, nodes: clients}]' 'the scenario has no clients' --set=clients=[]
leader='random=[{kind: pause, nodes: leader, every: 2 s, for: 1 ms}]'
misses "$leader" 'no leader is known; set nodes.log.leader'
misses "$leader" '' --set=nodes.log.leader=leads
misses 'timed=[{at: 1 s, kind: partition, nodes: n1}]' 'there is no other node; add .to: clients.'
misses 'timed=[{at: 1 s, kind: partition, nodes: n1, to: clients}]' ''
misses 'timed=[{at: 1 s, kind: memory, nodes: n1, amount: 1 MiB}]' \
    'it has no effect on Linux programs; set memory_limit'
misses 'nemesis=[all]' ''
