#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The summary of a sweep says what the runs did not test or measure.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

cat >idle.yaml <<'EOF'
duration: "1 s"
nodes: {count: 3}
faults:
  timed:
    - {at: "100 ms", kind: pause, nodes: n1, for: "800 ms"}
    - {at: "500 ms", kind: heal-core, nodes: all}
    - {at: "50 s", kind: crash, nodes: n1}
EOF
expect 0 "$seedbed" sweep idle.yaml --repeat 3 --jobs 1 --no-out
says '^ +crash <- did not begin before the run ended$'
says '^ +3 of 9 did not begin before the run ended$'
says '^ +3 of 9 cut short when the nodes were healed$'
says_not 'hit no node'
expect 0 "$seedbed" sweep idle.yaml --repeat 3 --jobs 1 --no-out --json
json faults.crash.after_end=3 faults.pause.cut_short=3

# Only a failure that needs no fault is marked. On a WAN, no answer is quick.
set -- "$scenarios/raft-chaos.yaml" --no-out --seed 15 --set 'network.links=delay 40ms 10ms loss 1%'
expect 0 "$seedbed" run "$@"
for verb in run 'sweep --repeat 1'; do
    # shellcheck disable=SC2086
    expect 1 "$seedbed" $verb "$@" --set 'expect.criteria=[latency.p50 <= 20 ms]'
    says 'it also fails without faults'
    # shellcheck disable=SC2086
    expect 1 "$seedbed" $verb "$@" --set network.links.delay=1ms --set expect.elections=1..1
    says_not 'without faults'
done

# Without clients there is no latency.
expect 0 "$seedbed" sweep idle.yaml --repeat 3 --jobs 1 --out varied \
    --vary nodes.count=3,5
says '^  always the same: elections 1'
says_not 'latency|response|availability'
if available gnuplot; then
    expect 0 env SEEDBED_PLOTS="$srcdir/plots" "$seedbed" plot varied
    says_not png
    complains "seedbed plot: varied: no picture, because no default metric \
varies; name one with --metric"
fi
for wrong in --by=nodes --quantile=101 --quantile=x --scale=0..9 \
    '--metric=failed --scale=9..0'; do
    # shellcheck disable=SC2086
    expect 254 "$seedbed" plot varied $wrong
done

# One warning if clients give up before a round trip of 253 ms has ended.
far() {
    verb=$1
    shift
    expect 0 "$seedbed" "$verb" "$scenarios/raft-failover.yaml" --out "far-$verb" \
        --set 'nodes.regions=[Frankfurt, Sydney]' --set 'duration=10 ms' \
        --set 'faults={}' --set expect.safety=false "$@"
    grep 'may never reach the leader' stderr >stdout || :
}
far sweep --seeds 1..2 --vary clients.0.config.retry=1s,250ms,100ms
says '^seedbed sweep: warning: with clients.0.config.retry=250ms: the clients of group 0 .* 250 ms without an answer, .* 253'
says_not 100ms
far run --set 'clients.0.timeout=400 ms'
says '^seedbed run: warning: the clients of group 0 try another node after 200 ms without an answer'
far run
says_not warning

expect 254 "$seedbed" plot missing -m events
complains 'seedbed plot: missing: found no such folder, expected a sweep folder'
expect 254 "$seedbed" plot . --quantile 90
complains "seedbed plot: --quantile: found no results.sqlite in ., expected a \
sweep folder"

requires gnuplot
