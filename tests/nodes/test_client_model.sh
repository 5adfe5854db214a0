#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The model of a client program: what it does not know is no PASS and no
# violation, and without a model the run says that nobody judged the history.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot

cat >"$folder/run.yaml" <<EOF
duration: 1 s
nodes: {count: 3, program: echo, companion: $build/tests/nodes/stating.so}
EOF

# exit code, client program, its script, what the summary says, more arguments
try() {
    want=$1 program=$2 script=$3 text=$4
    shift 4
    expect "$want" "$seedbed" run "$folder/run.yaml" --out "$folder/out" \
        --set "clients=[{program: $program, config: {script: $script}}]" "$@"
    says "$text"
}
asked='expect.linearizable=true'

# Models of Seedbed, named by the companion.
try 0 of-register w11 'ok linearizable: 3 operations$' --set $asked
try 1 of-register w0 '^  linearizability at '
try 2 of-none w0 '-- linearizable: not judged, no client program has a model' \
    --set $asked
try 0 of-none w0 '-- linearizable: not judged, no client program has a model'
grep -q '"not_judged" : "no client program has a model' "$folder/out/run.json" ||
    fail "run.json does not say that nobody judged the history"

# Values that are numbers and lists.
try 0 of-counter +n 'ok linearizable: 2 operations$' --set $asked
try 1 of-counter ++n '^  linearizability at .*read -> 1'
try 0 of-set e+sl 'ok linearizable: 4 operations$' --set $asked
grep -q '"value":\[1,"one"\]' "$folder/out/history.jsonl" ||
    fail "found no list in $(cat "$folder/out/history.jsonl")"
expect 0 "$seedbed" check --model set "$folder/out/history.jsonl"
try 1 of-set +l '^  linearizability at .*read -> \[1, "one"\]'
try 2 of-set +b '^  linearizability: not judged, .*a value that is no JSON: exp'

# Operations and answers that the model does not know, also beside others.
unknown='^  linearizability: not judged, client 4 .program of-'
try 2 of-register a1 "$unknown"'register. at 0.000 s: model register cannot do "append"'
try 2 of-register wa1 "$unknown"'register. .*model register cannot '
try 2 of-counter 1 "$unknown"'counter. .*this answer to read; expected an integer$'
try 2 of-register wx1 "$unknown"'register. .*: process 7 ends an operation'
# What came before them counts.
try 1 of-register w0a '^  linearizability at '
# `seedbed check` agrees.
try 2 of-register wa1 'model register cannot do "append"'
expect 254 "$seedbed" check --model register "$folder/out/history.jsonl"
# Nobody asks.
try 0 of-register wa1 '^PASS' --set expect.linearizable=false
says_not linearizab

# A program without a model beside one that has one: its own operations are no
# gap, and the summary tells that they are missing.
expect 0 "$seedbed" run "$folder/run.yaml" --no-out --set $asked \
    --set 'clients=[{program: of-none, config: {script: a}}, {program: of-register, config: {script: w1}}]'
says 'ok linearizable: .* operations; .*without a model were ignored$'
expect 2 "$seedbed" run "$folder/run.yaml" --no-out --set $asked \
    --set 'clients=[{program: of-none, config: {script: +}}, {program: kv}]'
says 'not judged, only operations without a model succeeded$'

# A sweep tells the same.
expect 2 "$seedbed" sweep "$folder/run.yaml" --seeds 3..6 --out "$folder/sweep" \
    --set 'clients=[{program: of-register, config: {script: a1}}]'
says '^  unknown: linearizability: not judged, client 4 .*: model register cannot do "append"'
says '^    4 seeds, first seed 3$'
says "^    $seedbed run $folder/run.yaml --seed 3 "
grep -q '"message" : "linearizability: not judged' "$folder/sweep/summary.json" ||
    fail "summary.json does not say why verdicts are unknown"
expect 0 "$seedbed" sweep "$folder/run.yaml" --seeds 3..4 --no-out \
    --set 'clients=[{program: of-none, config: {script: a1}}]'
says 'linearizable <- never judged: no client program has a model'
