#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# An overload ends soon after its cause, and only because of pending_max_wait.
# A cluster that is slow, but keeps up, refuses nobody.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

# recovers TIME OPTION...
recovers() {
    criterion="availability >= 99% eventually within $1 of heal"
    shift
    set -- "$scenarios/raft-backlog.yaml" --no-out --set faults.timed.0.for=3s \
        --set "expect.criteria=[$criterion]" "$@"
    expect 0 "$seedbed" sweep "$@" --seeds 1..5 --jobs 1
    expect 1 "$seedbed" run "$@" --set nodes.config.pending_max_wait=1h
    says 'criterion'
}
recovers 4s --set clients.0.rate=7/s --set expect.duties=true
recovers 4s --set nodes.program=cluster --set clients.0.program=kv
cat >"$folder/calls.lua" <<'END'
for i = 1, math.huge do
  spawn(pcall, require("services").config.define, {path = "p" .. me.index .. "_" .. i, value = 0})
  sleep("100..400 ms")
end
END
recovers 6s --set nodes.program=platform \
    --set "clients=[{count: 4, start: 1s, timeout: 1s, background: true, config: {retry_policy: fixed}, script_file: $folder/calls.lua}]"

# Links that are slower than an election timeout are no backlog, except with a fixed limit.
expect 0 "$seedbed" sweep "$scenarios/raft-long-links.yaml" --no-out --seeds 1..15 --jobs 1
expect 1 "$seedbed" run "$scenarios/raft-long-links.yaml" --no-out --set nodes.config.pending_max_wait=300ms
says 'latency.p90'

# Slow syncs at a high rate make a long queue, but a stable one. Nobody is refused.
cat >"$folder/stable.yaml" <<'END'
duration: 8 s
nodes: {count: 5, program: raft-kv}
network: {links: delay 1ms 200us}
disk: {sync: 2 ms, sync_p99: 10 ms}
clients: [{rate: 300/s, start: 1 s, mix: {write: 1}, value_size: 4 KiB, keys: 10000, timeout: 3 s, config: {retry: 1500 ms}}]
faults: {timed: [{at: 2 s, kind: disk-slow, nodes: all, amount: 250 ms}]}
expect:
  elections: 1..1
  # Fact 29 is kv-busy.
  script: count("refused", 0) on("sometimes", function(seen) if seen.fact == 29 then count("refused") end end)
  criteria: [availability >= 100%, refused <= 0]
END
expect 0 "$seedbed" sweep "$folder/stable.yaml" --no-out --seeds 1..3 --jobs 1
expect 1 "$seedbed" run "$folder/stable.yaml" --no-out --set nodes.config.pending_max_wait=300ms
says 'refused <= 0'
# So many entries fill inflight_max. Clients then repeat some requests, but lose none.
expect 0 "$seedbed" run "$folder/stable.yaml" --no-out --set clients.0.rate=3000/s \
    --set clients.0.value_size=256 --set 'expect.criteria=[availability >= 100%]'

# A leader that refuses in time still gives way if its own links are the cause.
expect 0 "$seedbed" run "$scenarios/raft-slow-uplink.yaml" --no-out

# After slow syncs, commits must become quick again, although many clients keep the queue full.
expect 0 "$seedbed" sweep "$scenarios/raft-saturated.yaml" --no-out --seeds 1..2 --jobs 1 \
    --set duration=25s --set nodes.uplink=1Gbit --set disk.rate=12Mbit --set nodes.config.check_quorum=off \
    --set clients.0.count=100 --set clients.0.rate=7/s \
    --set 'faults.timed=[{at: 2 s, kind: disk-slow, nodes: all, amount: 500 ms, for: 4 s}]' \
    --set 'expect.criteria=[operations_ok >= 5000]'

# A follower returns behind a link that has room for 2.4 times the load. It catches up
# from the log, or after one Raft snapshot.
cat >"$folder/narrow.yaml" <<'END'
duration: 100 s
nodes: {count: 3, program: raft-kv}
network: {links: delay 1ms 200us, rules: [{from: all, to: n3, netem: rate 4mbit}]}
clients: [{rate: 50/s, start: 1 s, mix: {write: 1}, value_size: 4 KiB, keys: 1500}]
faults: {timed: [{at: 100 ms, kind: kill, nodes: n3, for: 40 s}]}
expect: {criteria: [converged]}
END
expect 0 "$seedbed" run "$folder/narrow.yaml" --no-out --set duration=80s
expect 0 "$seedbed" run "$folder/narrow.yaml" --no-out \
    --set 'nodes.config={snapshot_threshold: 250, snapshot_trailing: 50}'

# One step of a flooded leader applies tens of thousands of requests.
expect 0 "$seedbed" run "$folder/narrow.yaml" --no-out --set duration=1150ms --set faults=null \
    --set network=null --set 'expect={safety: true}' \
    --set 'clients=[{count: 20, start: 1 s, rate: 100000/s, keys: 10000, mix: {write: 1}}]'
