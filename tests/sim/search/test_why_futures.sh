#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# why: the futures of a past are what their plans say. Its pictures, and what a
# signal leaves.
set -eu
. "${srcdir:-.}/tests/sim/search/why.sh"

# The number of jobs changes nothing.
expect 0 "$seedbed" why cut --futures 12 --points 5 --no-pictures --jobs 1
expect 0 "$seedbed" why cut --futures 12 --points 5 --no-pictures --jobs 3 \
    --out other --json
json scenario='"cut"' seed='"3"' became_likely=null from_zero=false \
    out='"other"' failed_at_ns=4000000000
for file in why.csv faults.csv; do
    cmp -s cut/why/$file other/$file || fail "other jobs, another $file"
done

# With enough time, --for gives the same numbers.
expect 0 "$seedbed" why cut --futures 12 --points 5 --no-pictures --for 1h \
    --out other --json
json out_of_time=false
for file in why.csv faults.csv; do
    cmp -s cut/why/$file other/$file || fail "--for, another $file"
done

# A failure that half of all futures have: a bound that is the median of what
# nine seeds get done.
cat >half.yaml <<'EOF'
duration: "3 s"
nodes: {count: 3}
network: {links: "delay 2ms 1ms loss 5%"}
clients: [{count: 3, rate: "30/s"}]
faults:
  timed:
    - {n: 1, at: "1 s", kind: crash, nodes: leader, for: "300 ms"}
EOF
for seed in 1 2 3 4 5 6 7 8 9; do
    expect 0 "$seedbed" run half.yaml --seed $seed --json --no-out
    echo "$(sed -n 's/.*"operations_ok" : \([0-9]*\),*/\1/p' stdout) $seed"
done | sort -n >counts
median=$(sed -n '5s/ .*//p' counts)
seed=$(sed -n '5s/.* //p' counts)
expect 1 "$seedbed" run half.yaml --seed "$seed" --out half --quiet \
    --set "expect.operations=$((median + 1))"
expect 0 "$seedbed" why half --futures 30 --points 4 --no-pictures --quiet
[ ! -s stdout ] || fail "--quiet says something"
# Its futures are runs: one that fails, one that passes, from the same point.
at=$(cd half/why && for plan in passing-*.yaml; do
    plan=${plan#passing-}
    [ ! -e "failing-$plan" ] || echo "${plan%.yaml}"
done | sed -n 2p)
[ -n "$at" ] || fail "no point has both futures: $(cat half/why/why.csv)"
expect 1 "$seedbed" run half/scenario.yaml --seed "$seed" \
    --plan "half/why/failing-$at.yaml" --no-out --quiet
expect 0 "$seedbed" run half/scenario.yaml --seed "$seed" \
    --plan "half/why/passing-$at.yaml" --no-out --quiet
# The past of both is the original's: the traces are the same up to there.
expect 1 "$seedbed" run half/scenario.yaml --seed "$seed" --plan half/plan.yaml \
    --out first --trace text --quiet
expect 0 "$seedbed" run half/scenario.yaml --seed "$seed" --out second \
    --plan "half/why/passing-$at.yaml" --trace text --quiet
past() {
    awk -v at="${at%s}" -F'[][]' '/^\[/ && $2 + 0 < at + 0' "$1/trace.txt"
}
past first >past
past second >same
cmp -s past same || fail "the past of a future is another one"
[ "$(wc -l <past)" -gt 10 ] || fail "no past to compare"
grep -q ' redraw' second/trace.txt || fail "no redraw in the trace"

# A node that dies takes its process along, but not the past: that is forked
# all the same, and the death is told as by a run from zero.
cat >perhaps.yaml <<EOF
duration: "1 s"
nodes: {count: 2, program: "$build/tests/helpers/unsteady.so", config: {mode: perhaps}}
clients: [{count: 1, rate: "10/s"}]
expect: {operations: 1, linearizable: false}
EOF
# Of two kinds of failure every future has one or the other.
seen=
for seed in 1 2 3 4 5 6 7 8 9 10 11 12; do
    expect 1 "$seedbed" run perhaps.yaml --seed $seed --out died --json
    check=$(sed -n 's/.*"check" : "\(.*\)".*/\1/p' stdout)
    case "$seen" in
    *$check*) continue ;;
    esac
    seen="$seen $check"
    expect 0 "$seedbed" why died --futures 20 --points 2 --no-pictures --json
    json from_zero=false faults='[]'
    awk -F, 'NR == 2 { exit !($2 == 20 && $3 > 0 && $4 > 0 && $3 + $4 == 20) }' \
        died/why/why.csv || fail "$check: $(cat died/why/why.csv)"
done
[ "$(echo "$seen" | wc -w)" -eq 2 ] || fail "only$seen was seen"
# A message that ends node 1 is on its way when all futures fail. That is no
# cause: what made the failure likely comes before it, or nothing did.
while read -r percent text; do
    order "$percent"
    expect 0 "$seedbed" why order --futures 40 --points 1 --no-pictures
    says '^ +0\.02[0-9]* s   100 %'
    says "^  $text"
done <<'EOF'
20 The points ran out before the moment was found .try more --points.:$
60 The failure was likely from the start: [56][0-9] % of all futures fail
EOF
# Two futures are too few for any rise to be significant.
order 20
expect 0 "$seedbed" why order --futures 2 --points 1 --no-pictures
says '^  No moment stands out; from the start, 0 of 2 futures fail'
says '^  \(try more --futures\)$'
# Without a delay on the links, the draw comes too shortly before the failure.
expect 0 "$seedbed" why order --futures 12 --no-pictures
says '^  No moment before 0.020 s made the failure likely:$'
says '^  from 0.020 s on, [0-5] of 12 futures fail in the same way$'
# An expectation that cannot be judged changes no figure.
expect 1 "$seedbed" run order.yaml --seed $seed --out unknown --quiet \
    --set 'expect.liveness.within=5 s'
for run in order unknown; do
    expect 0 "$seedbed" why $run --futures 20 --points 1 --no-pictures
    says_not 'likely from the start|could not judge'
done
[ "$(sed -n 2p order/why/why.csv)" = "$(sed -n 2p unknown/why/why.csv)" ] ||
    fail "futures were left out: $(cat unknown/why/why.csv)"
# Without its fault a criterion is not judged, so the failure needs the fault.
expect 1 "$seedbed" run half.yaml --out occasion --quiet \
    --set 'expect.criteria=[leader within 1 ms of crash]'
expect 0 "$seedbed" why occasion --futures 10 --points 1 --no-pictures
says '^     1      100 %  ->    0 % '
says '^  10 of 40 futures could not judge this check, and count as not failing$'
# What exists as processes alone has no past to fork.
expect 1 "$seedbed" run perhaps.yaml --seed $seed --out died --quiet \
    --set "nodes.program=$build/tests/nodes/echo" --isolation process
expect 0 "$seedbed" why died --futures 3 --points 2 --no-pictures --json
json from_zero=true faults='[]'

# Pictures, and none without gnuplot.
enable_tools
if available gnuplot; then
    expect 0 "$seedbed" why cut --futures 10 --points 3
    for format in svg png; do
        [ -s cut/why/why.$format ] || fail "no why.$format"
    done
    grep -q 'cut, seed 3' cut/why/why.svg || fail "why.svg has no title"
    grep -q 'at 1.5 s the network is cut' cut/why/why.svg ||
        fail "why.svg names no fault"
    # On a full disk, or as here if files cannot grow, the earlier ones stay.
    cp -r cut/why earlier
    got=0
    (ulimit -f 16 && "$seedbed" why cut --futures 2 --points 1) >stdout \
        2>stderr || got=$?
    [ "$got" -eq 255 ] || fail "pictures cannot be written: exit code $got"
    grep -q 'is the disk full?$' stderr || fail "not said: $(cat stderr)"
    diff -r cut/why earlier || fail "the earlier pictures are lost"
    # What shrinking leaves: one fault, and that is needed.
    grep 'kind: partition,' cut/plan.yaml >alone.yaml
    expect 1 "$seedbed" run cut.yaml --seed 3 --plan alone.yaml --out alone \
        --quiet
    expect 0 "$seedbed" why alone --futures 10 --points 3
    says_not 'no picture'
fi
mkdir bin
expect 0 env PATH="$folder/bin" "$seedbed" why cut --futures 2 --points 1
says '^  no picture: gnuplot is not installed'
[ ! -e cut/why/why.svg ] || fail "a picture without gnuplot"

# Stopped half-way: nothing, and nothing left over.
for signal in INT KILL; do
    "$seedbed" why cut --futures 100000 --jobs 1 --out stopped >said 2>complaint &
    process=$!
    wait_until handles_interrupt $process
    sleep 0.2
    kill -$signal $process
    code=0
    wait $process || code=$?
    [ $signal = KILL ] || [ "$code" -eq 255 ] || fail "interrupted: $code"
    [ ! -e stopped ] || fail "half a folder"
    leftover=$(find . -name '*partial*')
    [ -z "$leftover" ] || fail "left over: $leftover"
done
# The faults are printed at once. From then on, what is known is written.
"$seedbed" why order --futures 100000 --no-pictures --out stopped >said &
process=$!
until grep -q 'The plan has no faults' said; do
    kill -0 $process || fail "the faults were not printed first"
    sleep 0.1
done
kill -INT $process
wait $process || fail "interrupted in the curve: exit code $?"
"$build/tests/helpers/check_json" interrupted=true <stopped/why.json ||
    fail "interrupted in the curve: $(cat said)"
nothing_left
