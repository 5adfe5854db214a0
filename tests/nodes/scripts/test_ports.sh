#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Scripts with TCP and UDP ports, and these ports in traces.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
scenario=$srcdir/tests/nodes/scripts/ports.yaml
cd "$folder"

expect 0 "$seedbed" run "$scenario" --no-out --set network.stream.read=700B
expect 0 "$seedbed" run "$scenario" --out run --trace text
for line in 'syn of stream [0-9]+>6379 to' 'message 4001>4000 from' \
    'on stream [0-9]+>80: GET /a' 'timed out: stream [0-9]+>6379'; do
    grep -qE "$line" run/trace.txt || fail "the trace lacks: $line"
done
grep -qF '"f":"write"' run/history.jsonl || fail "resp has no history"
