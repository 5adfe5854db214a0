#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each kind of client is served over long links, unless its policy of retries prevents that.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cat >"$folder/far.yaml" <<'EOF'
duration: 25 s
nodes: {count: 3, program: raft-kv, config: {election_timeout: 1..2 s}}
network: {links: delay 150ms}
EOF
cat >"$folder/put.lua" <<'EOF'
for i = 1, math.huge do pcall(require("kv").put, "k", i) end
EOF
script="background: true, script_file: $folder/put.lua"

# far STATUS NODES CLIENT OPERATIONS OPTION...
far() {
    wanted=$1 nodes=$2 client=$3 operations=$4
    shift 4
    expect "$wanted" "$seedbed" sweep "$folder/far.yaml" --no-out --seeds 1..3 --jobs 1 \
        --set "nodes.program=$nodes" --set "clients=[{start: 5 s, $client}]" \
        --set "expect.operations=$operations" "$@"
}
# An operation takes 600 ms, so a closed loop has time for 33.
far 0 raft-kv 'rate: 100/s' 1800
far 0 raft-kv 'rate: 100/s' 1800 --set 'network.links=delay 100ms' --set 'nodes.config={}'
far 0 raft-kv 'config: {sessions: on}' 27
far 0 raft-counter 'program: counter' 27
far 0 cluster 'program: cluster-tasks' 27
far 0 raft-kv "$script" 27
far 0 echo 'program: echo' 60 --set 'nodes.config={}'

policies() {
    far 1 "$1" "$2, config: {retry_policy: fixed}" 1
    far 0 "$1" "$2, config: {retry_policy: fixed, retry: 700 ms}" 27
    far 0 "$1" "$2, config: {retry_policy: none}" 27
}
policies raft-counter 'program: counter'
policies raft-kv "$script"
far 254 raft-kv 'config: {retry_policy: often}' 1
grep -q 'retry_policy: found "often", expected one of adaptive, fixed, none' "$folder/stderr" ||
    fail "the policies are not listed"

# A script's write outlives a paused leader, unless it has only one attempt.
cat >"$folder/pause.yaml" <<'EOF'
duration: 5 s
nodes: {count: 3, program: raft-kv}
clients:
  - timeout: 2 s
    script: |
      local kv = require "kv"
      kv.put("k", 1)
      fault{kind = "pause", nodes = "leader", duration = "3 s"}
      sleep("10 ms")
      kv.put("k", 2)
EOF
expect 0 "$seedbed" run "$folder/pause.yaml" --no-out
expect 1 "$seedbed" run "$folder/pause.yaml" --no-out --set clients.0.config.retry_policy=none
says 'may have happened'
expect 1 "$seedbed" run "$folder/pause.yaml" --no-out --set clients.0.config.retry_policy=often
says 'config.retry_policy: found "often"'

# Steps and the broker's clients have no ClientLoop.
cat >"$folder/steps.txt" <<'EOF'
ready
submit a true
submit b true
submit c true
submit d true
EOF
far 0 cluster "program: cluster-steps, input_file: $folder/steps.txt" 0
far 0 broker 'program: producer, config: {topics: t}' 0 --set 'network.links=delay 300ms' \
    --set 'nodes.config.election_timeout=2..4 s'
