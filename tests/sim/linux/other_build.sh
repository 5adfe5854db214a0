#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A Linux program has one digest in this build and in the one whose seedbed is
# the argument. It reads a clock for which the vDSO makes a system call.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
other=$(realpath "$1")
. "${srcdir:-.}/tests/sim/linux/commands.sh"

cat >s.yaml <<'END'
duration: 5 s
nodes: {count: 1, command: "python3 -S -c 'import time; print(time.process_time(), time.time())'"}
END
run 0
printed '^.*[0-9]\.[0-9]+ [0-9]+\.[0-9]+$'
expect 0 "$other" run s.yaml --out other
grep "\"digest\"" run/run.json | grep -qFf - other/run.json || fail "$other has another digest"
