#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A Raft node that loses power before its first sync starts again. A node that loses
# its disk after that sync does not.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cat >"$folder/early.yaml" <<EOF
duration: 1 s
nodes: {count: 3, program: raft-kv}
disk: {sync: 10 ms, jitter: 0}
faults:
  timed:
    - {at: 5 ms, kind: crash, nodes: all, for: 5 ms}
    - {at: 15 ms, kind: crash, nodes: all, for: 5 ms}
expect: {elections: "1..", criteria: [halts <= 0]}
EOF
for setting in expect.duties=true nodes.program=cluster nodes.program=platform; do
    expect 0 "$seedbed" sweep "$folder/early.yaml" --seeds 1..10 --jobs 1 --no-out \
        --set "$setting"
done

expect 1 "$seedbed" run "$folder/early.yaml" --out "$folder/wiped" --trace text \
    --beyond-budget --set 'faults.timed.1={at: 1 ms, kind: disk-wipe, nodes: n1}' \
    --set 'faults.timed.0.at=11 ms'
grep -q 'raft-vote is missing and this is not the first start' "$folder/wiped/trace.txt" ||
    fail "the wiped node has started"
