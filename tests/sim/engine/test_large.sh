#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs with thousands of nodes: their links, their memory and their limits.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires /usr/bin/python3
cat >"$folder/ping.yaml" <<END
duration: 2 s
nodes: {count: 200, program: $(dirname "$seedbed")/tests/bench/pinger.so}
network: {links: delay 1ms 500us}
END
cd "$folder"

# Prints the share of the messages that were dropped, in thousandths.
dropped() {
    "$seedbed" run ping.yaml --no-out --json --set duration=20s "$@" |
        jq '.messages | .dropped * 1000 / .sent | floor'
}
between() {
    [ "$2" -ge "$1" ] && [ "$2" -le "$3" ] || fail "found $2, expected $1 to $3"
}
# Common links lose each packet by itself, and obey faults.
between 90 "$(dropped --set 'network.links=loss 10%')" 110
between 90 "$(dropped --set 'faults.timed=[{at: 0 s, kind: link, nodes: all, to: all, netem: loss 10%}]')" 110
# Half of the pings cross, and so get no answer.
between 310 "$(dropped --set 'faults.timed=[{at: 0 s, kind: partition, nodes: minority}]')" 360
# With a rate, links come and go. Their losses are all counted.
expect 0 "$seedbed" sweep ping.yaml --seeds 1..2 --no-out --set 'network.links=loss 10% rate 1mbit'
says 'links .*loss.*as often as expected'

cut='faults.timed=[{at: 500 ms, kind: partition, nodes: minority, for: 500 ms}]'
for streams in 0 1; do
    expect 0 "$seedbed" verify ping.yaml --set nodes.count=70 --set "$cut" --set nodes.config.streams=$streams
done

# Prints the peak memory of a run in KiB.
memory() {
    /usr/bin/python3 -c 'import resource, subprocess, sys
subprocess.run(sys.argv[1:], check=True)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)' \
        "$seedbed" "${verb:-run}" ping.yaml -q --no-out --set nodes.count=2000 "$@"
}
for key in nodes.config.streams=0 nodes.config.streams=1 nodes.uplink=1mbit; do
    short=$(memory --set $key --set duration=3s)
    between 1 "$(memory --set $key --set duration=9s)" $((short * 5 / 4))
done
# A sweep repeats its first seed with fresh memory that is not zero, which shows each table of all pairs.
between 1 "$(verb=sweep memory --seeds 1..1 --set nodes.count=8000 --set duration=300ms)" 500000

expect 0 "$seedbed" run ping.yaml --set nodes.count=16000 --set duration=300ms --trace binary --out most \
    --set 'faults.timed=[{at: 100 ms, kind: crash, nodes: n12000}]' --set 'nodes.zones=[a, b]'
says 'crash n12000'
expect 0 "$seedbed" replay most
says '^the same'
expect 254 "$seedbed" run ping.yaml --set nodes.count=16001
expect 254 "$seedbed" run ping.yaml --set nodes.count=1025 --set 'network.topology=multi-hop ring'
expect 254 "$seedbed" run raft-chaos --set clients.0.count=4000 --set nodes.count=101

# A link that has been busy counts, although it rests while its node talks to others.
cat >busy.yaml <<'END'
duration: 4 s
network: {links: rate 1mbit}
nodes:
  count: 70
  script: |
    if me.id == 1 then
      for _ = 1, 200 do send(2, ("x"):rep(1000)) sleep("8 ms") end
      for peer = 3, 70 do send(peer, "x") sleep("20 ms") end
    end
    receive()
END
expect 0 "$seedbed" run busy.yaml --no-out
says '^  busiest +link from n1 to n2, 4[0-9] %'

# Scripts get their lists of hosts only when they ask.
cat >lists.yaml <<'END'
duration: 1 s
nodes:
  groups: [{name: few, count: 2}, {name: many, count: 1023}]
  script: |
    if me.id == 1 then count("listed", #nodes + #groups.many) end
    if me.id == 2 then nodes = "own"; assert(#groups.few == 2 and nodes == "own") end
expect: {criteria: [listed >= 2048, listed <= 2048]}
END
expect 0 "$seedbed" run lists.yaml --no-out

# The table of SWIM needs two datagrams, and a member that joins gets both.
expect 0 "$seedbed" run swim-thousand --no-out --set nodes.count=2100 --set nodes.config.acquainted=2099 \
    --set 'faults={}' --set duration=10s --set 'expect={safety: true, criteria: [smallest-view >= 2100]}'
