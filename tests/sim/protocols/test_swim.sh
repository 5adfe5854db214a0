#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What the settings of SWIM do that no check of a single step sees.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

# exit code, scenario, options
run() {
    code=$1 scenario=$2
    shift 2
    expect "$code" "$seedbed" run "$scenarios/swim-$scenario.yaml" --out "$folder/run" "$@"
}

traced() {
    grep -Eq -- "$1" "$folder/run/trace.txt" || fail "the trace lacks '$1'"
}

run 0 crash --trace text
says 'all members know that node 3 is gone'
traced ' 7\.0000[0-9]*. node 8 . view.start: name 8,'
traced 'ping_request .*: #[0-9]+ about n3'
traced '< nack '
traced '6 > gossip .*: n6 left\(0\)'
traced 'node 8 . view: member 2, node 2, incarnation 1, metadata 7'

# Only the member that decides something sends it, once to each of the others.
run 0 crash --trace text --set nodes.config.multicast=on
told=$(grep -Ec '< gossip .*: n2 alive\(1\)' "$folder/run/trace.txt")
[ "$told" = 6 ] || fail "$told members heard of the new metadata, not the 6 that run"

run 1 partition --set nodes.config.reconnect_interval=0
says '^ +view-wrong .* still dead'
run 0 crash --set nodes.config.rejoin=off --set 'expect={criteria: [group-size <= 6]}'

# Node 3 misses its own death. Its pings make the others look again, long before a reconnect.
run 0 partition --set duration=60s --set 'expect={safety: true, views_within: 15 s}' \
    --set 'nodes.config={acquainted: 9, gossip_to_dead: 0, exchange_interval: 0, reconnect_interval: 1 h}' \
    --set 'faults.timed=[{at: 5 s, kind: partition, nodes: n3, for: 35 s}, {at: 5 s, kind: pause, nodes: n3, for: 35 s}]'

# Node 9 is called member 3, too. It gets that name only if reclaim_after allows it.
set -- --set nodes.count=9 --set nodes.config.names=6 \
    --set 'faults.timed=[{at: 20 s, kind: crash, nodes: n3}]' --set 'expect={views_within: 80 s}'
run 1 crash "$@"
says 'member 3 is still dead'
run 0 crash "$@" --set nodes.config.reclaim_after=5s

# Node 8 restarts under another name and still answers pings. Its old name must go, also
# if the new one is taken, and when it changes back.
renamed='{at: 19 s, kind: config, nodes: n8, config: {names: "6"}, for: 5 s},
         {at: 20 s, kind: crash, nodes: n8, for: 1 ms}'
for more in '' ', {at: 15 s, kind: stop, nodes: n2}, {at: 30 s, kind: crash, nodes: n8, for: 1 ms}'; do
    run 0 crash --set "faults.timed=[$renamed$more]" --set 'expect={views_within: 40 s}'
done

# Node 1 misses the first requests to join, so new members form groups of their own.
expect 0 "$seedbed" sweep "$scenarios/swim-crash.yaml" --no-out --seeds 1..20 --set duration=20s \
    --set 'nodes.config={}' --set 'expect={views_within: 10 s}' \
    --set 'faults.timed=[{at: 0 s, kind: partition, nodes: n1, for: 100 ms}]'

# Members that have never met cannot show that they accuse nobody.
run 2 crash --set network.links.loss=100% --set 'expect={criteria: [false-positives <= 0]}'

for wrong in probe_timeout=1s helpers=65 nack_after=101% logarithm=2 heartbeat=1s \
    exchange_interval=1ns reconnect_interval=1ns; do
    run 254 crash --set "nodes.config.$wrong"
    grep -q "${wrong%=*}: " "$folder/stderr" || fail "$wrong: $(cat "$folder/stderr")"
done
