#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Alerts for the failure rate, time and resources; the operations that were called.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot addr2line
echo '{duration: 10 ms, nodes: {count: 1, program: echo}}' >tiny.yaml

# night DAY SQL: sweeps 20 seeds of 1 s each, edits the results, prints the news.
night() {
    expect 0 "$seedbed" sweep tiny.yaml --seed "${1}000" --repeat 20 \
        --out "nights/2026-01-$1/tiny"
    expect 0 "$build/tests/sim/sweep/ask_sqlite" "nights/2026-01-$1/tiny/results.sqlite" \
        'UPDATE runs SET cpu_ns = 1000000000'
    expect 0 "$build/tests/sim/sweep/ask_sqlite" "nights/2026-01-$1/tiny/results.sqlite" "$2"
    expect 0 "$seedbed" trend nights --news
}
lost="UPDATE runs SET verdict = 'error', message = 'lost' WHERE seed % 20 <"

night 11 "$lost 1"
says_not alert
night 12 "$lost 2"
says '^  alert in tiny: 2 of 20 runs did not pass, more than 5 %$'
night 13 "$lost 2"
[ ! -s stdout ] || fail "an old alert is news: $(cat stdout)"
expect 0 "$seedbed" trend nights
says '^  no news$'
says '^  alert goes on in tiny: 2 of 20 '
grep -q 'alert goes on in tiny' nights/trend.html || fail "the page has no alert"

# A few costly seeds raise the mean by chance.
night 14 'UPDATE runs SET cpu_ns = 30000000000 WHERE seed % 10 = 0'
says_not alert
night 14 'UPDATE runs SET cpu_ns = 2000000000'
says_not alert
night 15 'UPDATE runs SET cpu_ns = 2100000000'
says '^  alert in tiny: a run takes 2100.0 ms, more than twice the baseline of 1000.0 ms$'

night 16 "UPDATE runs SET verdict = 'error',
    message = 'the process that ran it died of signal 9' WHERE seed % 20 = 0"
says '^  alert in tiny: 1 of 20 runs ran out of memory or disk space$'
night 17 'SELECT 1'
night 18 "INSERT INTO reached VALUES ('sometimes', 'memory-short', 3, 9)"
says '^  alert in tiny: nodes used up their memory in 3 of 20 runs, earlier in 0 of 20$'
expect 0 "$seedbed" trend nights --json
json news=true
says '"kind" : "resources"'

cat >calls.yaml <<END
duration: 2 s
nodes: {count: 1, program: platform}
clients:
  - script: |
      local services = require "services"
      services.cluster.status{}
      services.refusal(services.registry.lookup, {name = "nobody"})
END
expect 0 "$seedbed" sweep calls.yaml --repeat 2 --out calls/2026-01-01/calls
expect 0 "$seedbed" trend calls
says '^  no news$'
says '^  2 of [0-9]{2,} known operations of services were called$'
grep -q 'not called: .*registry.register' calls/trend.html || fail "the page lacks them"
expect 0 "$seedbed" trend calls --json
says '"registry.lookup" : true'
says '"registry.register" : false'
