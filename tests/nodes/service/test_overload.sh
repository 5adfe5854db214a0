#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# An overload ends soon after its cause, and only because of pending_max_wait.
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
    --set "clients=[{count: 4, start: 1s, timeout: 1s, background: true, script_file: $folder/calls.lua}]"

# Links that are slower than an election timeout are no backlog. Only the first
# requests that meet them are refused, and no other leader could be elected.
cat >"$folder/far.yaml" <<'END'
duration: 30 s
clients: [{count: 2, start: 1 s, rate: 20/s, keys: 500, mix: {write: 1}, timeout: 3 s, config: {retry: 2 s}}]
faults:
  timed:
    - {at: 2 s, kind: link, nodes: all, to: all, netem: delay 90ms, for: 1 s}
    - {at: 3 s, kind: link, nodes: all, to: all, netem: delay 180ms}
expect: {elections: 1..1, criteria: [latency.p90 <= 400 ms]}
END
expect 0 "$seedbed" run "$folder/far.yaml" --no-out
expect 1 "$seedbed" run "$folder/far.yaml" --no-out --set nodes.config.pending_max_wait=300ms
says 'latency.p90'
