#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `sweep --guided` with an unmodified Linux program.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# The program cannot recover from a power loss between its two renames.
cat >s.yaml <<'END'
duration: 10 s
disk: {sync: 1 ms}
nodes:
  count: 1
  texts:
    swap.sh: |
      [ ! -e old ] || kill -ABRT $$
      [ -e data ] || { echo 1 >data; sync data .; }
      sleep 3
      mv data old; sync .; mv old data; sync .
      sleep 100
  command: bash swap.sh
faults:
  start: 1 s
  random: [{kind: crash, every: 5 s, for: 10 ms}]
END
set -- "$seedbed" sweep s.yaml --jobs 1 --repeat 16
expect 0 "$@" --no-out
expect 1 "$@" --guided --out found
expect 1 "$seedbed" replay "$(dirname "$(find found -name plan.yaml | head -1)")"
says '^the same'

# A trace has the system calls, which must not change the faults.
set -- "$seedbed" run s.yaml --set faults.guided=true --set faults.random.0.kind=pause
expect 0 "$@" --out plain
expect 0 "$@" --out traced --trace text
grep -q "nodes: n1" plain/plan.yaml || fail "no fault was aimed"
cmp plain/plan.yaml traced/plan.yaml || fail "the trace has changed the plan"
