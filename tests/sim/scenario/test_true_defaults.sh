#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# By default, clocks, places and datagrams are those of real machines. A folder
# of the first format keeps what it ran with.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

cat >clocks.yaml <<'END'
duration: 1 s
nodes: {count: 3, script: print(me.id)}
END
if [ -x "$build/seedbed-linux" ]; then
    expect 0 "$seedbed" run clocks.yaml --out clocks --set 'nodes.command=date +clock=%N; sleep 9'
    [ "$(grep -o 'clock=.*' clocks/output.txt | sort -u | wc -l)" = 3 ] || fail "$(cat clocks/output.txt)"
fi

cat >swim.yaml <<'END'
duration: 30 s
nodes: {count: 12, program: swim, config: {acquainted: 12, helpers: 1, local_health: "off"}}
network: {links: delay 10ms loss 25%}
expect: {criteria: [false_suspicions <= 30]}
END
expect 0 "$seedbed" run swim.yaml --no-out
expect 1 "$seedbed" run swim.yaml --no-out --set network.stream.datagrams=false

# TCP keeps the order, also on a link that only has jitter.
cat >order.yaml <<'END'
duration: 1 s
nodes: {count: 1, script: "for number = 1, 50 do assert(receive() == number) end"}
network: {links: delay 10ms 9ms, stream: {datagrams: true}}
clients: [{script: "for number = 1, 50 do send(1, number) end"}]
expect: {may_idle: [clients]}
END
expect 0 "$seedbed" run order.yaml --no-out
expect 1 "$seedbed" run order.yaml --no-out --set network.stream.datagrams=null

cat >far.yaml <<'END'
duration: 3 s
nodes: {count: 3, program: raft-kv, regions: [Frankfurt, London]}
network: {links: delay 1ms 500us loss 1%}
clients: [{rate: 20/s}]
END
expect 254 "$seedbed" run far.yaml
grep -q 'clients.0.region: found no such key, expected a region such as eu-central-1' stderr || fail "$(cat stderr)"
expect 0 "$seedbed" run far.yaml --no-out --set clients.0.on=n1
expect 254 "$seedbed" run clocks.yaml --set nodes.count=null \
    --set 'nodes.groups=[{count: 1, regions: [London]}, {count: 1}]'
grep -q 'nodes.groups.1.regions: found no such key' stderr || fail "$(cat stderr)"

expect 0 "$seedbed" run far.yaml --out old --set clients.0.region=none \
    --set network.stream.datagrams=false --set 'nodes.cpu={input: 0, byte: 0, call: 0}'
expect 0 "$seedbed" replay old
sed -i '/^  cpu:$/,+3d; /datagrams:/d; s/, region: "*none"*//' old/scenario.yaml
expect 254 "$seedbed" replay old
cp -r old newer
sed -i '/"format"/d; /"scenario_hash"/d' old/run.json
expect 0 "$seedbed" replay old
sed -i 's/"format" *: *2/"format": 3/' newer/run.json
expect 254 "$seedbed" replay newer
grep -q 'found the format 3, expected at most 2' stderr || fail "$(cat stderr)"

# Each form of tc gives the run of its usual spelling.
while IFS='|' read -r theirs ours; do
    for links in "$theirs" "$ours"; do
        expect 0 "$seedbed" run clocks.yaml --out links --set "network.links=$links" --set network.links.loss=1
        grep links: links/scenario.yaml
    done | uniq | wc -l | grep -qx 1 || fail "$theirs is not $ours"
done <<'END'
latency 3000 500 25 drop 2|delay 3ms 500us 25% loss 2%
gap 5 delay 3ms 1ms loss 2 distribution normal reorder 25|delay 3ms 1ms distribution normal reorder 25% gap 5
rate 1MiBps duplicate 0.5|rate 8388608bit duplicate 0.5%
END
