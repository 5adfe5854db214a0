#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Clients do their work even if each call begins before the last one has its answer.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cat >"$folder/tasks.yaml" <<'END'
duration: 9 s
nodes: {count: 3, program: cluster, config: {cpus: 64, slots: 100}}
network: {links: delay 20ms 2ms}
clients: [{program: cluster-tasks, start: 5 s, stop: 7 s, rate: 200/s, config: {duration: 10 ms}}]
expect: {safety: true, criteria: [tasks-completed >= 300, availability >= 100%]}
END
expect 0 "$seedbed" run "$folder/tasks.yaml" --no-out
# Each operation is a submission, and opening the session is none.
operations=$(sed -n 's/^  clients  *\([0-9]*\) ok.*/\1/p' "$folder/stdout")
says "tasks  *$operations submitted"

# Submissions that never get a session count as operations that went wrong.
expect 1 "$seedbed" run "$folder/tasks.yaml" --no-out --set 'expect.criteria=[availability >= 1%]' \
    --set 'faults.timed=[{at: 4 s, kind: crash, nodes: [n1, n2]}]'
says 'clients  *0 ok'

cat >"$folder/operator.yaml" <<'END'
duration: 6 s
nodes: {count: 6, program: cluster, config: {founders: 3}}
network: {links: delay 20ms 2ms}
clients: [{program: cluster-operator, start: 4 s, rate: 400/s, config: {approve: 4 5 6}}]
expect: {safety: true, criteria: [members-joined >= 6]}
END
expect 0 "$seedbed" run "$folder/operator.yaml" --no-out

# This client must notice which node it has removed, or it soon runs out of changes.
cat >"$folder/members.yaml" <<'END'
duration: 8 s
nodes: {count: 5, program: raft-kv}
network: {links: delay 20ms 2ms}
clients: [{program: members, start: 1 s, rate: 200/s}]
expect: {safety: true, criteria: [commits >= 20]}
END
expect 0 "$seedbed" run "$folder/members.yaml" --no-out
