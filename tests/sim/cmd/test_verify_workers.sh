#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# verify catches a program that depends on its thread or its core.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot addr2line

cat >"$folder/unsteady.yaml" <<EOF
duration: "100 ms"
nodes:
  count: 3
  program: "$build/tests/helpers/unsteady.so"
  config: {mode: address}
EOF
cd "$folder"

# Inline nodes move between threads, even on one core. This must not depend on
# the environment of the tests.
unset SEEDBED_ALL_WORKERS
core=$(sed -n 's/^Cpus_allowed_list:\s*\([0-9]*\).*/\1/p' /proc/self/status)
expect 1 taskset -c "$core" "$seedbed" verify unsteady.yaml \
    --set nodes.config.mode=thread --set 'duration=1 s'
says '^B: inline, 2 workers, '
says '^  effect 1, send, differs$'

# A node process changes its core when the run changes its number of workers.
if [ "$(nproc)" -gt 1 ]; then
    expect 1 "$seedbed" verify unsteady.yaml --set nodes.config.mode=core \
        --isolation process --set 'duration=1 s'
    says '^B: process, 2 workers, '
else
    skip_part "needs several cores"
fi

# Processes also crash and restart between such changes.
expect 0 "$seedbed" verify "$scenarios/raft-partition.yaml" \
    --set 'duration=3 s' --set 'expect={safety: true}' --set 'faults={timed: [
        {at: 500 ms, kind: crash, nodes: all, for: 100 ms},
        {at: 1200 ms, kind: crash, nodes: n2, for: 300 ms},
        {at: 2 s, kind: crash, nodes: all, for: 10 ms}]}'
says '^  process +2 .* pass '

nothing_left
