#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The kinds that the sweeps of releases have printed still accept their failures.
# Never change a kind here. check_released.sh compares the texts of all other checks.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

# Reads pairs of lines: a kind, and the keys of a scenario that fails with it.
accepts() {
    while read -r kind && read -r keys; do
        echo "{duration: 3 s, $keys}" >s.yaml
        echo "- {kind: \"$kind\", reason: accepted}" >known.yaml
        expect 0 "$seedbed" sweep s.yaml --seeds 1..1 -j1 --no-out --known known.yaml
        says '1 run, such as seed 1: accepted'
    done
}

raft='nodes: {count: 3, program: raft-kv}'
idle='nodes: {count: 1, script: sleep(1)}'
accepts <<END
script-error: s.yaml:#: key # is gone
    nodes: {count: 1, script: 'error("key 7 is gone")'}
observer: s.yaml:#: wrong at #
    nodes: {count: 1, script: 'fact("a")'}, expect: {script: 'on("a", function() error("wrong at 12") end)'}
criterion: lost <= 0
    nodes: {count: 1, script: 'count("lost", 3)'}, expect: {criteria: [lost <= 0]}
criterion: messages_sent <= 1
    $raft, expect: {criteria: [messages_sent <= 1]}
criterion: leader within 1 ms of start
    $raft, expect: {criteria: [leader within 1 ms of start]}
criterion: latency.p99 <= 1 us
    $raft, clients: [{}], expect: {criteria: [latency.p99 <= 1 us]}
elections: elections >= 5
    $raft, expect: {elections: 5..6}
operations: operations >= 4000000000
    $raft, clients: [{}], expect: {operations: 4000000000}
liveness: n#, a quorum, were connected since # s, but by # s none of them had a leader
    nodes: {count: 3, program: raft-kv, config: {election_timeout: 9..10 s}}, expect: {liveness: {within: 1 s}}
linearizability: key #: no order of its operations explains that process # was told \`read -> #\` at # s; # operations cannot be ordered
    $idle, expect: {linearizable: true}, clients: [{script: 'local h = require "history"; h.invoke("write", "a", 1):ok(); sleep(9); h.invoke("read", "a"):ok(2)'}]
unknown: the script of client # has not finished: it waits at s.yaml:#; raise the duration, or declare it as background work
    $idle, clients: [{script: 'sleep("9 s")'}]
unknown: the script of client # has not finished: it waits at s.yaml:#; raise the duration, or declare it as background work
    $idle, clients: [{script: 'sleep("9 s")'}], faults: {timed: [{at: 1 s, kind: crash, nodes: n1}]}
END

requires_commands
accepts <<'END'
node-exit: its command ended with status #; its last line: gone #
    nodes: {count: 1, command: 'echo gone 7; exit 3'}
client-exit: its command ended with status #; its last line: no #
    nodes: {count: 1, command: sleep 9}, clients: [{command: 'echo no 12; exit 1'}]
test: pays
    nodes: {count: 1, command: sleep 9}, clients: [{command: 'echo 1..1; echo not ok 1 - pays; exit 1'}]
log-violation: # leaders
    nodes: {count: 1, command: 'echo 2 leaders; sleep 9', log: {violation: leaders}}
END
