#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Faults that hit clients, and clients that are on a node.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
cd "$folder"

has() {
    grep -qE -- "$2" "$1" || fail "$1 lacks '$2': $(head -n 60 "$1")"
}

# A killed client has requests under way. It keeps its times start and stop.
cat >kv.yaml <<END
duration: 4 s
nodes: {count: 3, program: raft-kv}
network: {links: delay 5ms}
clients:
  - {name: a, outstanding: 2, start: 800 ms, stop: 2 s, config: {sessions: "on"}}
  - {name: b, count: 2, rate: 20/s, stop: 2 s}
faults:
  timed:
    - {at: 1200 ms, kind: kill, nodes: a, for: 100 ms}
    - {at: 1500 ms, kind: pause, nodes: "b:2", for: 100 ms}
expect: {linearizable: true, criteria: [crashes <= 0, operations_info >= 2]}
END
expect 0 "$seedbed" run kv.yaml --out kv --trace text --trace perfetto --trace shiviz
says 'kill 1 of 1'
has kv/history.jsonl '"info".*"time": ?1200000001'
has kv/history.jsonl '"invoke".*"time": ?1300000002'
[ "$(grep -c '"invoke"' kv/history.jsonl)" = \
    "$(grep -cE '"(ok|fail|info)"' kv/history.jsonl)" ] || fail "open operations"
if grep -qE '"invoke".*"time": ?[23][0-9]{9}' kv/history.jsonl; then
    fail "an operation after stop"
fi
expect 0 "$seedbed" check kv/history.jsonl --model kv
expect 0 "$seedbed" verify kv.yaml

# heal-core frees the clients, too.
expect 0 "$seedbed" run kv.yaml --no-out --set 'expect={liveness: {within: 700 ms}}' \
    --set 'faults.timed=[{at: 1 s, kind: crash, nodes: clients}]'

# A client on a node.
cat >on.yaml <<END
duration: 3 s
nodes: {count: 3, program: echo}
network: {links: delay 20ms}
clients: [{program: echo, name: guest, on: n2, think: 10 ms, timeout: 100 ms}]
END
# Prints the nodes that the guest heard in the second second.
heard() {
    expect 0 "$seedbed" run on.yaml --out on --trace text --set "faults.timed=[$1]" \
        --set "network.topology=${2:-mesh}" --set clients.0.config.retry=1ms
    sed -nE 's/^\[ +1\.[1-9][0-9]*\] echo 4 .*< message from ([0-9]).*/\1/p' \
        on/trace.txt | sort -u | xargs
}
for kind in 'partition, nodes: n2' 'link, nodes: n2, to: all, netem: loss 100%'; do
    [ "$(heard "{at: 1 s, kind: $kind}")" = 2 ] || fail "$kind: not only its node"
done
for kind in crash pause; do
    [ -z "$(heard "{at: 1 s, kind: $kind, nodes: n2, for: 1 s}")" ] || fail $kind
    has on/trace.txt '^\[ +2\..* echo 4 .*< '
done
[ -z "$(heard '{at: 1 s, kind: partition, nodes: guest}')" ] || fail "not cut off"
heard '{at: 1 s, kind: kill, nodes: n2}' >/dev/null
says 'fault 1: kill n2$'
expect 0 "$seedbed" verify on.yaml --set 'faults.nemesis=[partition, kill, packet]'
expect 254 "$seedbed" run on.yaml --set clients.0.on=leader
has stderr 'on: found "leader", expected a node such as n2'

# No check blames the nodes for what happens to clients.
faults='[{kind: kill, every: 700 ms, nodes: clients, for: 1..200 ms},
  {kind: crash, every: 1 s, nodes: clients, for: 1..200 ms},
  {kind: stop, every: 2 s, nodes: clients, amount: 20 ms, for: 1..200 ms},
  {kind: pause, every: 1 s, nodes: clients, for: 10..900 ms},
  {kind: block, every: 2 s, nodes: clients, for: 10..500 ms}]'
for scenario in raft-chaos broker-chaos tasks-swarm; do
    expect 0 "$seedbed" sweep "$scenarios/$scenario.yaml" --jobs 1 --out $scenario \
        --seeds "1..$(sample_or_all 3 100)" --set "faults.random=$faults"
done
