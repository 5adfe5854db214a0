# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of snapshots share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# A power loss in the second after a write loses it.
cat >s.yaml <<'YAML'
duration: 4 s
shared_start: {until: ready, seeds: 8}
nodes:
  count: 1
  log: {ready: listening, violation: lost}
  command: |
    [ ! -e promised ] || [ -s data ] || echo lost
    od -An -N4 /dev/urandom; sleep 0.5; echo listening; sleep 1
    od -An -N4 /dev/urandom; touch promised; sync; echo x >>data; sleep 1; sync; sleep 99
faults:
  start: 1 s
  random:
    - {kind: crash, every: 3 s, nodes: one, for: 100 ms}
    - {kind: pause, every: 1 s, nodes: one, for: 10 ms}
expect: {safety: true}
YAML
warns() { grep -qE "$1" "$folder/stderr" || fail "stderr does not say '$1'"; }
rows() { sqlite3 "$1/results.sqlite" 'select seed, verdict, digest from runs order by seed'; }
