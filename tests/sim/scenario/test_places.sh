#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Regions, zones, selectors of links and multi-hop, in whole runs.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

# criteria, then keys: s.yaml meets them without a warning.
meets() {
    criteria=$1
    shift
    for key; do
        set -- "$@" --set "$key"
        shift
    done
    expect 0 "$seedbed" run s.yaml --seed 1 --no-out --set "expect.criteria=[$criteria]" "$@"
    [ ! -s stderr ] || fail "$*: $(cat stderr)"
}
# milliseconds, then keys
takes() {
    ms=$1
    shift
    meets "way_ns >= $ms ms, way_ns <= $((ms + 1)) ms" "$@"
}
fault() { echo "faults.timed=[{at: 1 ms, $1}]"; }

cat >s.yaml <<'END'
nodes:
  count: 5
  script: |
    count('arrived', 0)
    if me.id == 1 then sleep('1 s') send(3, now()) end
    local sent = receive()
    metric('way_ns', now() - sent) count('arrived')
network: {links: delay 10ms}
expect: {may_idle: [nodes]}
END
far='nodes.regions=[us-east-1, us-east-1, eu-central-1]'
takes 46 "$far" network.links=null
takes 46 "$far" 'network.links.reorder=100%'
takes 51 "$far" 'network.rules=[{netem: delay 5ms}]'
takes 51 "$far" "$(fault 'kind: link, nodes: n1, netem: delay 5ms')"

takes 10 'network.rules=[{from: [n1, n3], to: rest, netem: delay 50ms}]'
takes 10 'network.rules=[{from: rest, to: [n1, n3], netem: delay 50ms}]'
missed='expect.may_idle=[faults.timed.0, nodes]'
takes 10 "$(fault 'kind: link, nodes: [n1, n3], to: rest, netem: delay 50ms')" "$missed"
takes 50 "$(fault 'kind: link, nodes: rest, to: n3, netem: delay 50ms')"

line='network.topology=multi-hop line'
for harm in 'kind: crash, nodes: n2' 'kind: partition, nodes: n2, to: n3'; do
    meets 'arrived <= 0' "$line" "$(fault "$harm")"
    takes 20 "$line" "$(fault "$harm, for: 500 ms")" "$missed"
    takes 30 'network.topology=multi-hop ring' "$(fault "$harm")"
done
takes 20 "$line" "$(fault 'kind: kill, nodes: n2')"
takes 520 "$line" "$(fault 'kind: clog, nodes: n2, to: n3, for: 1499.5 ms')"
takes 60 "$line" "$(fault 'kind: link, nodes: n2, to: n3, netem: delay 50ms')"
for loss in 1% 'state 1%' 'gemodel 1%'; do
    meets 'arrived <= 0' "$line" "network.links.loss=$loss" 'network.rules=[{from: n2, to: n3, netem: loss 100%}]'
done

zones='nodes.zones=[a, a, b, b, c]'
takes 50 "$zones" nodes.count=3 'network.rules=[{from: zone:a, to: zone:b, netem: delay 50ms}]'
meets 'cross_zone_bytes >= 67 B, cross_region_bytes <= 0 B' "$zones" 'nodes.regions=[us-east-1]'
meets 'cross_zone_bytes <= 0 B' 'nodes.zones=[a, b]'
meets 'cross_region_bytes >= 67 B' "$far"
for place in zone region; do
    meets 'crashes >= 2, crashes <= 2' nodes.count=6 'nodes.zones=[a, b, c]' \
        'nodes.regions=[Ohio, London, Tokyo]' "$(fault "kind: crash, nodes: $place:one")"
    expect 254 "$seedbed" run s.yaml --set "$(fault "kind: crash, nodes: $place:one")"
done
meets 'crashes >= 1, crashes <= 1' nodes.count=null 'nodes.groups=[{name: zone, count: 3}]' \
    "$(fault 'kind: crash, nodes: zone:one')"
# The budget allows only the smaller zone.
meets 'crashes >= 2, crashes <= 2' 'nodes.zones=[a, b]' \
    'faults={budget: quorum, random: [{kind: crash, nodes: zone:one, every: 200 ms, for: 1 min}]}'

# The rules follow the second leader, too.
cat >s.yaml <<'END'
duration: 4 s
nodes: {count: 3, zones: [a, b, c]}
clients: [{start: 2 s, rate: 20/s, mix: {write: 1}, zone: a}]
faults: {timed: [{at: 1 s, kind: crash, nodes: leader, for: 800 ms}]}
END
for side in leader followers; do
    meets 'latency.p50 >= 20 ms, latency.p50 <= 25 ms, cross_zone_per_operation_bytes >= 100 B' \
        "network.rules=[{from: $side, netem: delay 20ms}]"
done
expect 0 "$seedbed" verify s.yaml --set nodes.count=5 \
    --set 'network={topology: multi-hop ring, links: delay 2ms, rules: [{from: leader, netem: delay 1ms}]}'
