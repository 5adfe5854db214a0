#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Tasks beside a process that ignores SIGTERM, and tasks on an idle cluster.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

# passes STEP...
passes() {
    {
        echo 'duration: 30 s'
        echo 'nodes: {count: 3, program: cluster}'
        echo 'expect: {safety: true}'
        printf 'clients:\n  - program: cluster-steps\n    input: |\n'
        printf '      %s\n' ready "$@"
    } >"$folder/steps.yaml"
    expect 0 "$seedbed" sweep "$folder/steps.yaml" --seeds 1..10 --jobs 1 --no-out
}

stubborn="submit old --retries 0 sh -c 'trap \"\" TERM; echo up; sleep 9'"

# The next task goes to an idle node. If it cannot, it waits for SIGKILL.
passes "$stubborn" 'until old stdout=up node=1' 'cancel old' \
    'submit free --retries 0 --start-timeout 3s true' \
    'await free requeued cause=busy' 'await free completed node=2' \
    'submit bound --on n1 true' 'await bound assigned' \
    'next bound started attempt=1 after=4..5s'

# A crash during a drain costs no retry.
passes "$stubborn" 'until old stdout=up node=1' 'drain 1' 'sleep 1s' 'kill 1' 'start 1' \
    'await old requeued cause=drained' 'await old completed'

# A node ends its processes before it is removed, whether it leads or not.
passes "$stubborn" 'until old stdout=up node=1' 'remove 1' \
    'await old requeued cause=drained exit=137' 'await 1 removed' 'await old completed'

# Followers do not wait for Raft's heartbeat, so even the shortest lease holds.
passes 'submit a --on n1 --retries 0 --lease 100ms sleep 1' 'await a completed' \
    'submit b --on n2 --retries 0 --lease 100ms sleep 1' 'await b completed'

expect 254 "$seedbed" run "$folder/steps.yaml" --no-out --set nodes.program=raft-kv

# A session ends by steady time, and the client then opens another one.
passes 'submit a true' 'sleep 9s' 'submit b true'
expect 0 "$seedbed" run "$folder/steps.yaml" --no-out \
    --set 'faults.timed=[{at: 5 s, kind: clock-step, nodes: all, amount: 2 h}]'
sed -i 's/9s/90s/' "$folder/steps.yaml"
expect 0 "$seedbed" run "$folder/steps.yaml" --no-out --set duration=100s \
    --set nodes.config.session_timeout=70s
