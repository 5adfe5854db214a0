#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each scenario that comes with Seedbed gives the same run from its run folder.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot addr2line

# What the seed drew is in scenario.yaml and plan.yaml, the rest comes from the
# seed again: with both, and the seed, it is the same run. (Cut short, not all
# of them pass.) Replay does the same, so one scenario of each family is a sample.
replayed=
for scenario in "$scenarios"/*.yaml; do
    rm -rf first second
    stem=${scenario##*/}
    case $stem in
    raft-streams.* | raft-large.* | raft-cost* | swim-thousand.*) short='1 s' ;;
    *) short=$(sed -nE 's/^duration: "([1-7] s|[0-9]{1,4} ms)"$/\1/p' "$scenario") ;;
    esac
    duration=$(sample_or_all "${short:-8 s}" '8 s')
    code=0
    "$seedbed" run "$scenario" --seed 5 --set "duration=$duration" --out first \
        --quiet 2>stderr || code=$?
    [ $code -le 2 ] || fail "$scenario: $(cat stderr)"
    family=$(sample_or_all "${stem%%[-.]*}" "$stem")
    [ "$family" = "$replayed" ] || expect $code "$seedbed" replay first --quiet
    replayed=$family
    "$seedbed" run first/scenario.yaml --plan first/plan.yaml --seed 5 \
        --out second --quiet 2>stderr || [ $? -le 2 ] ||
        fail "$scenario, resolved: $(cat stderr)"
    for file in scenario.yaml plan.yaml digest.ckpt history.jsonl; do
        cmp -s first/$file second/$file ||
            fail "$scenario, resolved: another $file"
    done
done
