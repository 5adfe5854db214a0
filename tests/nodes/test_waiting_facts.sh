#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A fact that waits for a sync is told when the sync is durable, or never.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

cat >waits.yaml <<EOF
duration: 2 s
nodes: {count: 1, program: "$build/tests/nodes/waiting_facts.so"}
disk: {sync: 1 s}
EOF
while read -r told setting; do
    for way in --workers=1 --workers=2 --isolation=process; do
        expect 0 "$seedbed" run waits.yaml --json --set "$setting" $way --out run --trace text
        says "\"told\" : $told,?\$"
        [ "$(grep -c waiting.fact run/trace.txt)" -eq ${#told} ] ||
            fail "$setting: the trace differs: $(cat run/trace.txt)"
    done
done <<'EOF'
123456 duration=2s
1 duration=900ms
123 nodes.config.mode=halt
1 faults.timed=[{at: 500 ms, kind: crash, nodes: n1, for: 10 ms}]
16 faults={beyond_budget: true, timed: [{at: 0 s, kind: disk-eio, nodes: n1, for: 2 s}]}
EOF
expect 1 "$seedbed" run waits.yaml --no-out --set nodes.config.mode=unknown
says 'waits for token 9'
