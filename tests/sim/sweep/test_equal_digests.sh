#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# If a failed run repeats with its digest but with more violations, it keeps its kind.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot
echo "{duration: 1 s, nodes: {count: 1, program: $build/tests/nodes/waiting_facts.so,
  companion: $build/tests/sim/sweep/more_violations.so}}" >s.yaml
expect 1 "$seedbed" sweep s.yaml --seeds 1..1 --jobs 1
says 'planted: the first violation'
says_not determinism
expect 1 "$seedbed" run s.yaml --json
says 'the first violation'
says_not determinism
