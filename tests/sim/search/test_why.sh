#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# why names the fault that is to blame and the moment. Each mistake gets one line.
set -eu
. "${srcdir:-.}/tests/sim/search/why.sh"

expect 0 "$seedbed" why cut --futures 12 --points 5 --no-pictures --jobs 1
says '^cut, seed 3: operations: '
says '^  The failure was likely from the start: 100 % of all futures fail in the same way$'
says '^     2      100 %  ->    0 %      100 %  at 1.5 s the network is cut: '
says '^  2 other faults: no clear difference when removed$'
says '^  1 other fault: not judged, as the failure came before$'
says ' of them repeated from the start, with the same result$'
# What it ends with is typed as it stands.
command=$(tail -1 stdout)
# shellcheck disable=SC2086
expect 1 $command --no-out
says '^VIOLATED  cut, seed 3$'
[ ! -e cut/why/why.svg ] || fail "--no-pictures draws"
head -1 cut/why/why.csv | grep -q '^at_ns,futures,alike,other,low,high$' ||
    fail "why.csv has another heading"

# Without time, it claims nothing.
expect 0 "$seedbed" why cut --for 1ns --out other
says '^  3 faults: not judged, as too few futures'
says '^  It is not known when the failure became likely$'
says '^  the time ran out'

# Liveness is judged by a core that is healed: that is no fault, and a failure
# that needs none is told as one.
cat >early.yaml <<'EOF'
duration: "1 s"
nodes: {count: 3}
network: {links: "delay 2ms 1ms"}
faults:
  timed:
    - {n: 1, at: "5 ms", kind: pause, nodes: n3, for: "1 ms"}
expect: {liveness: {within: "10 ms"}}
EOF
expect 1 "$seedbed" run early.yaml --out early --quiet
expect 0 "$seedbed" why early --futures 12 --points 2 --no-pictures
says '^  No single fault was found to be needed\.$'
says '^  1 fault: no clear difference when removed$'
says_not 'fails with, without it'
expect 0 "$seedbed" why early --futures 3 --points 1 --no-pictures
says '^  1 fault: not judged, as too few futures fail'
says_not 'No single fault|fails with, without it'
expect 0 "$seedbed" shrink early
says '^  faults +1 +0$'
says '^  no fault is needed$'
says_not 'healed'
says '^  nodes +3 +3$'

# The largest jump is the one before the failure, and it gets the next points.
order 20
expect 1 "$seedbed" run order.yaml --seed $seed --out delayed --quiet \
    --set 'network.links=delay 2ms'
expect 0 "$seedbed" why delayed --futures 12 --points 10 --no-pictures
says '^  The failure became likely between 0\.0(19|20) s and 0\.02[01] s'

# Clocks that are wrong from the start are like faults: those of node 2 matter.
cat >clocks.yaml <<EOF
duration: "1 s"
nodes:
  count: 2
  program: "$build/tests/helpers/unsteady.so"
  config: {mode: ahead}
  clock: {offset: "100 ms"}
EOF
expect 1 "$seedbed" run clocks.yaml --out clocks --quiet
expect 0 "$seedbed" why clocks --futures 10 --points 1 --no-pictures
says '^ +- +100 %  ->    0 %      100 %  all clocks are wrong from the start$'
says '^ +- +100 %  ->    0 %      100 %  n2: from the start the wall clock is '
says '^  1 other fault: no clear difference when removed$'

# Mistakes, and what is not what it was.
expect 0 "$seedbed" run "$scenarios/echo-ring.yaml" --out fine --quiet
expect 254 "$seedbed" why fine
complains 'seedbed why: fine: found a run with verdict pass, expected verdict violated or unknown'
expect 254 "$seedbed" why nowhere
complains 'seedbed why: nowhere: found no folder, expected a run folder'
for option in jobs points futures; do
    expect 254 "$seedbed" why cut --$option 0
    grep -q "^seedbed why: --$option: found '0', expected 1 to " stderr ||
        fail "--$option 0: $(cat stderr)"
done
expect 254 "$seedbed" why cut --for soon
complains "seedbed why: --for: found 'soon', expected a time such as \"30 s\""
expect 254 "$seedbed" why
expect 0 "$seedbed" why --help
says '^  seedbed why out/lease/2$'
cp -r cut edited
rm -r edited/why
sed -i 's/"check" : "operations"/"check" : "one-vote"/' edited/run.json
expect 1 "$seedbed" why edited
[ "$(wc -l <stderr)" -eq 1 ] || fail "not one line: $(cat stderr)"
[ ! -e edited/why ] || fail "a folder of what did not fail"

nothing_left
