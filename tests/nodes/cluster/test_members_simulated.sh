#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The scenarios of the program cluster: their words, and runs that must not pass.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

# run CODE SCENARIO OPTIONS...
run() {
    code=$1 scenario=$scenarios/members-$2.yaml
    shift 2
    expect "$code" "$seedbed" run "$scenario" --seed 1 --out "$folder/run" "$@"
}

run 0 lifecycle --trace text
says 'node 6 is offline: no heartbeat for 15\.0'
for line in 'agent 5 > join .* as worker, tags \[trusted,gpu\]' \
    'agent . < reply .*not leader, ask n' 'service.command: .* approve #[0-9]* n4' \
    'event.processed: .* node 1 is removed'; do
    grep -q "$line" "$folder/run/trace.txt" || fail "the trace lacks '$line'"
done

for each in approval lifecycle offline outage swarm; do
    run 0 $each
    run 1 $each --set 'network.links=loss 100%'
done

# Many new nodes soon find the only founder, and 100 of them may wait.
run 0 outage --set nodes.count=120 --set duration=2s --set 'faults={}' \
    --set nodes.config.approval=manual \
    --set 'expect={criteria: [approvals-pending >= 100, approvals-pending <= 100]}'

# The clocks of this scenario are faster than this margin allows.
run 1 offline --set nodes.config.drift_margin=0.05%
says 'offline-early'

for setting in role-n2=worker role-n9-n8=worker role-n6=voter cpus-n9=x \
    heartbeat-n1=1s 'tags=a b' offline_after=6s witnesses=3 names=2; do
    run 254 lifecycle --set "nodes.config.$setting"
    [ "$(wc -l <"$folder/stderr")" = 1 ] || fail "$(cat "$folder/stderr")"
done
