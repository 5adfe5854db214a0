# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2154,SC2046  # command.sh sets the variables; flags are words
# Builds forgetful.c in the current folder, with a scenario in which it fails.
${CC:-cc} -I"$srcdir" -I"$build" -g -shared -fPIC -o forgetful.so "$srcdir/tests/sim/report/forgetful.c" \
    "$srcdir/nodes/effects.c" "$srcdir/nodes/bytes.c" $(pkg-config --cflags --libs glib-2.0)
cat >forgetful.yaml <<'END'
duration: 3 s
nodes: {count: 2, program: ./forgetful.so}
network: {links: delay 1ms}
faults:
  timed:
    - {at: 650 ms, kind: crash, nodes: n1, for: 10 ms}
    - {at: 900 ms, kind: disk-slow, nodes: n2, amount: 1 ms, for: 500 ms}
expect: {may_idle: [faults.timed.1]}
END
