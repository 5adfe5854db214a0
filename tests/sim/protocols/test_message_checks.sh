#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The broker under faults, runs that prove nothing, and the settings of its clients.
# tests/sim/search/test_bugs.sh shows that the invariants find bugs.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
seeds=$(sample_or_all 1..10 1..30)

# exit code, options
run() {
    code=$1
    shift
    expect "$code" "$seedbed" run "$scenarios/broker.yaml" --no-out \
        --set 'expect={safety: true, drained_within: 2 s}' "$@"
}

# The scenarios pass, and together they reach each rare path.
for kind in chaos cluster full reload rot; do
    last=$(sample_or_all 5 10)
    [ $kind != chaos ] || last=$(sample_or_all 15 60)
    for seed in $(seq "$last"); do
        expect 0 "$seedbed" run "$scenarios/broker-$kind.yaml" --seed "$seed" --json --no-out
        cat "$folder/stdout" >>"$folder/all"
    done
done
for fact in $("$seedbed" list sometimes | grep -o '^broker-[a-z-]*'); do
    grep -q "\"$fact\" *: *[1-9]" "$folder/all" || fail "$fact never reached"
done

# If the clients ask only for short delays, the broker must drain sooner.
for row in chaos:4s cluster:3s; do
    expect 0 "$seedbed" sweep "$scenarios/broker-${row%:*}.yaml" --no-out --jobs 1 --seeds "$seeds" \
        --set 'clients[0].config.delay=10..300 ms' --set 'clients[3].config.nack_delay=0..100 ms' \
        --set "expect.drained_within.lan=${row#*:}"
done

# Two leaders serve for seconds, and clients move between them.
expect 0 "$seedbed" sweep "$scenarios/broker-cluster.yaml" --no-out --jobs 1 --seeds "$seeds" \
    --set nodes.config.check_quorum=off --set nodes.config.connection_timeout=300ms \
    --set 'faults={stop: 4 s,
        timed: [{at: 1 s, kind: partition, nodes: leader, to: followers, for: 3 s}],
        random: [{kind: partition-one-way, every: 500 ms, nodes: one, to: clients, for: 500 ms}]}'

# Without confirmed and consumed messages, even the facts of Raft prove nothing.
producer='{program: producer, stop: 3 s, config: {topics: orders}}'
for nodes in 1 3; do
    for key in 'safety: true' 'drained_within: 2 s'; do
        run 2 --set nodes.count=$nodes --set "expect={$key}" --set "clients=[$producer]"
        says 'no message was consumed'
        run 2 --set nodes.count=$nodes --set "expect={$key, may_idle: [clients.0]}" \
            --set 'clients=[{program: consumer}]'
        says 'no message was confirmed'
    done
done
run 2 --set 'faults.timed=[{at: 7 s, kind: kill, nodes: n1, for: 10 ms}]'
says 'too soon after the last fault'

# A slow consumer, a broker that stays down, and a disk that lies.
run 1 --set "clients=[$producer, {program: consumer, config: {processing: 100 ms}}]"
says 'drained .*topic orders, offset [0-9]+ .*group default, client 3: the group is not done'
run 1 --set 'faults.timed=[{at: 2 s, kind: kill, nodes: n1}]'
says 'the client has no connection'
says_not 'faults.budget'
run 1 --beyond-budget --set 'faults.timed=[{at: 1 s, kind: disk-lost-sync, nodes: n1, for: 1100 ms},
    {at: 2 s, kind: crash, nodes: n1, for: 300 ms}]'
says '(offset-unique|message-lost|group-position) at .*topic '

# With lasting liveness, later messages and refusals do not hide a stall.
for row in '115ms orders:after the deadline' '0 tiny:no message was confirmed since'; do
    how=${row%:*}
    for lasting in 0:false 1:true; do
        run "${lasting%:*}" --set nodes.count=3 --set duration=20s --set 'faults={}' \
            --set "expect.liveness={within: 5 s, lasting: ${lasting#*:}}" --set nodes.config.topic.tiny.max_message_size=1B \
            --set 'expect.may_idle=[nodes.config.topic.tiny, clients.topics.tiny]' \
            --set "clients=[{program: producer, rate: 1/s, config: {topics: orders ${how#* }}},
                {program: producer, config: {topics: orders, messages: 50}},
                {program: consumer, config: {processing: ${how% *}}}]"
    done
    says "${row#*:}"
done

# exit code, settings
queue() {
    code=$1
    shift
    for setting; do
        set -- "$@" --set "$setting"
        shift
    done
    run "$code" --set 'faults={}' --set 'nodes.config={durable: yes, routing: queue}' \
        --set 'clients=[{program: producer, rate: 50/s, stop: 2 s, config: {topics: orders}},
            {program: consumer, config: {topics: orders}}]' "$@"
}

# Draining has a deadline, and the other expectations are still judged.
for acks in none single; do
    queue 0 clients.1.config.acks=$acks clients.1.config.processing=35ms
    says 'ok drained_within 2 s: 1[.][45][0-9]* s'
    queue 1 clients.1.config.acks=$acks clients.1.config.processing=45ms \
        'expect.criteria=[service-gap <= 1 s]'
    says ' 0[.][45][0-9]* s after the deadline'
    says 'ok safety'
    says 'ok service-gap'
done
queue 1 clients.1.config.acks=none clients.1.config.processing=100ms
says 'the application has not taken it'
queue 1 'clients.0.config.topics=orders payments'
says 'topic payments.*no consumer has subscribed'
queue 1 clients.1.stop=1s
says 'no member was connected'
queue 0 clients.1.start=5s
queue 2 clients.1.start=7s clients.1.config.processing=15ms
says 'too soon after a consumer has started'
queue 1 nodes.count=3 faults.beyond_budget=true \
    'faults.timed=[{at: 1 s, kind: disk-full, nodes: all, for: 1 s}]'
says 'no connection; node 1 has halted'
says 'try .faults.budget: quorum.'
queue 1 'faults.timed=[{at: 500 ms, kind: config, nodes: n1, config: {routing: fanout}},
    {at: 1 s, kind: kill, nodes: n1, for: 10 ms}]'
says 'the group stays when a queue becomes fanout'

# A slow private consumer leaves after the deadline, or before it.
for acks in none single; do
    slow="clients.2={program: consumer, stop: 5 s, config: {processing: 1 s, acks: $acks}}"
    queue 1 nodes.config.routing=fanout "$slow"
    says 'private group, client 4: .*ended after the deadline'
done
latency='expect.criteria=[end-to-end.p99 <= 5 s]'
queue 2 nodes.config.routing=fanout "$slow" clients.2.stop=3s "$latency"
says 'a consumer ended with a backlog'
queue 0 nodes.config.routing=fanout clients.1.stop=5s "$latency"
says_not 'nobody publishes|were refused'

# A crash destroys the messages of a queue that has no group yet.
queue 1 'nodes.config={routing: queue, durable: no}' clients.1.start=4s 'expect={criteria: [broker-lost <= 0]}' \
    clients.0.config.messages=10 'faults.timed=[{at: 3 s, kind: crash, nodes: n1, for: 10 ms}]'
says 'lost a backlog of 10 '

# A lost message is not drained, although the settings allow its loss.
lost() {
    text=$1
    shift
    queue 1 "$@" expect.drained_allows_loss=false
    says "drained .*confirmed but lost, $text"
    queue 0 "$@" expect.drained_allows_loss=true
}
crash='faults.timed=[{at: 1950 ms, kind: crash, nodes: n1, for: 10 ms}]'
slow='clients.1.config={topics: orders, processing: 100 ms, prefetch: 1}'
for group in '' ', group: kitchen'; do
    for routing in 'queue, durable: no' fanout; do
        lost '[78][0-9] in all; the topic is not durable' "$crash" "${slow%?}$group}" \
            "nodes.config={routing: $routing}"
    done
done
lost '[0-9]+ in all; the topic' "$crash" nodes.config.durable=no clients.0.stop=4s clients.1.start=3s
lost '[0-9]+ in all \(' "$crash" clients.0.config.level=received disk.sync=100ms \
    nodes.config.connection_timeout=1s
lost '[0-9]+ in all' "$slow" 'nodes.config={routing: queue, durable: no, buffer_size: 8, when_full: drop_oldest}'
queue 0 "$crash" clients.0.stop=1s nodes.config.durable=no expect.drained_allows_loss=false \
    'expect.may_idle=[faults.timed.0]'
# Without the key, only a topic whose durability the scenario has chosen may lose.
queue 1 "$crash" "$slow" clients.1.config.group=g 'nodes.config={topic.other.durable: no}'
says 'confirmed but lost'
queue 0 "$crash" "$slow" 'nodes.config={routing: queue}' 'expect={criteria: [broker-lost <= 0]}'
queue 0 "$crash" "$slow" 'nodes.config={routing: queue, topic.orders.durable: no}'
queue 0 "$crash" "$slow" 'nodes.config={routing: queue, "topic.*.durable": no}'
queue 0 "$crash" "$slow" 'nodes.config={routing: queue, durable: no}'

# A sweep names a refused topic and a misspelled subscription.
while IFS='|' read -r slip text; do
    expect 2 "$seedbed" sweep "$scenarios/broker.yaml" --no-out --jobs 1 --seeds 1..2 \
        --set 'expect={safety: true}' --set "$slip"
    says "$text"
done <<'EOF'
nodes.config={topic.orders.max_message_size: 10 B}|all messages of topic orders were refused
clients.2.config.topics=odrers|clients.2 subscribes to odrers
EOF

queue 2 clients.0.config.level=majority 'expect.may_idle=[clients.topics.orders, clients.1]'
says 'not judged.*refused: .*that needs a cluster'
says_not 'probes.h|remove expect'
queue 2 expect.recovery_within=1s
says 'use the criterion service-gap'
queue 0 nodes.config.connection_timeout=1s \
    'faults.timed=[{at: 1 s, kind: crash, nodes: leader, for: 100 ms}]'
says 'crash 1 of 1'
queue 2 'faults={nemesis: [partition], stop: 2 s}'
says 'faults.nemesis.partition .*there is no other node'

# Reloads while a consumer holds a message, and before a topic's first packet.
queue 0 clients.0.rate=1/s clients.1.config.processing=300ms clients.1.config.poison=100% \
    'faults.timed=[{at: 1500 ms, kind: config, nodes: n1, config: {max_deliveries: 1}}]'
says '2 dead letters'
queue 0 disk.sync=50ms 'faults.timed=[{at: 30 ms, kind: config, nodes: n1, config: {durable: no}}]'

# Consumers move between private groups and the group default.
expect 0 "$seedbed" sweep "$scenarios/broker-chaos.yaml" --no-out --jobs 1 --seeds "$seeds" \
    --set 'expect={safety: true}' --set 'faults.random.14={kind: config, every: 1 s,
        for: 0.1..1 s, config: {routing: queue, topic.jobs.routing: fanout}}'

while IFS='|' read -r client text; do
    run 254 --set "clients=[{program: $client}]"
    grep -q -- "$text" "$folder/stderr" || fail "$client: expected '$text'"
done <<'EOF'
producer|needs topics or types
producer, config: {topics: "a.*"}|found "a.\*"
producer, config: {types: 9..3}|expected 1 to 119
producer, config: {types: 3, size: 1 MiB}|at most 65535 B
producer, config: {topics: a, size_max: 1 B}|at least the value of size
consumer, config: {group: a.b}|found "a.b"
consumer, config: {offset: 3}|from: offset
consumer, config: {acks: none, nack: 1%}|acks: none
consumer, rate: 5/s|has no rate
EOF

# Old messages are compressed, and the checks still know them.
long=$srcdir/tests/bench/retention.yaml
expect 0 "$seedbed" run "$long" --no-out --set duration=6s \
    --set 'faults.timed=[{at: 3 s, kind: crash, nodes: n1, for: 100 ms}]'
expect 1 "$seedbed" run "$long" --no-out --set duration=6s --beyond-budget \
    --set nodes.config.log_segment_size=64MiB \
    --set 'faults.timed=[{at: 100 ms, kind: disk-lost-sync, nodes: n1, for: 4 s},
        {at: 4 s, kind: crash, nodes: n1, for: 100 ms}]'
says 'offset-unique at .*topic orders, offset [0-9]+ .message [0-9]+ of client 2'
# A further 200,000 messages take less than 90 bytes each. The sanitizers keep
# freed memory.
if [ -x /usr/bin/time ] && ! grep -q __asan_init "$seedbed"; then
    for seconds in 10 30; do
        expect 0 /usr/bin/time -f %M -o "$folder/kib.$seconds" \
            "$seedbed" run "$long" --no-out --set duration=${seconds}s
    done
    bytes=$((($(cat "$folder/kib.30") - $(cat "$folder/kib.10")) * 1024 / 200000))
    [ $bytes -lt 90 ] || fail "a message takes $bytes bytes"
fi
