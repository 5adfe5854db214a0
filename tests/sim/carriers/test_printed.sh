#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What node programs print never mixes with what seedbed says. It is in the run
# folder and in traces, the same wherever the nodes run, and in no digest.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot

cat >"$folder/talk.yaml" <<END
duration: 2 s
nodes: {count: 3, program: $build/tests/sim/carriers/talker.so}
END

# how, then options of `run`: leaves the folder $folder/run.
talk() {
    how=$1
    shift
    expect "$want_code" "$seedbed" run "$folder/talk.yaml" --json \
        --set "nodes.config.say=$how" --out "$folder/run" "$@"
    json verdict digest
    [ ! -s "$folder/stderr" ] || fail "$*: stderr: $(cat "$folder/stderr")"
    digest=$(sed -n 's/.*"digest" *: *"\([0-9a-f]*\)".*/\1/p' "$folder/stdout")
}

want_code=0
talk nothing
quiet=$digest
[ ! -e "$folder/run/output.txt" ] || fail "there is a file though nobody spoke"
for run in "inline 1" "inline 3" "process 1" "process 2"; do
    talk words --trace text --isolation "${run% *}" --workers "${run#* }"
    [ "$digest" = "$quiet" ] || fail "$run: words changed the digest"
    [ -e "$folder/first" ] || cp "$folder/run/output.txt" "$folder/first"
    cmp "$folder/first" "$folder/run/output.txt" || fail "$run: other words"
    grep ' | ' "$folder/run/trace.txt" | cmp - "$folder/first" ||
        fail "$run: other words in the trace"
done
head -4 "$folder/first" | tr '\n' '/' >"$folder/start"
at='[  0.000000001] node'
printf '%s' "$at 1 | made 1/$at 1 | tick 1 of 1/$at 1 | no end, été/" \
    "$at 2 | made 2/" | cmp - "$folder/start" || fail "$(cat "$folder/first")"
[ "$(wc -l <"$folder/first")" = $((3 + 3 * 20 * 2)) ] ||
    fail "not all words: $(cat "$folder/first")"
expect 0 "$seedbed" replay "$folder/run" --trace perfetto
grep -q 'tick 20 of 3' "$folder/run/trace.perfetto-trace" ||
    fail "Perfetto does not show the words"

# People who look at the terminal learn where the words are.
expect 0 "$seedbed" run "$folder/talk.yaml" --set nodes.config.say=words \
    --out "$folder/run"
says "^  printed     $folder/run/output.txt$"

# All processes are heard to their end, whichever worker started them.
for workers in 1 2 3; do
    expect 0 "$seedbed" run "$folder/talk.yaml" --set nodes.config.say=leak \
        --isolation process --workers $workers --no-out
    [ "$(grep -c 'leak found in node' "$folder/stderr")" = 3 ] ||
        fail "$workers workers: not all last words: $(cat "$folder/stderr")"
done

# A flood is cut, and that is said.
talk flood
size=$(wc -c <"$folder/run/output.txt")
[ "$size" -gt 100000 ] && [ "$size" -lt 20000000 ] || fail "a flood of $size"
grep -q 'node 2 | \.\.\. ([0-9]* bytes left out)$' "$folder/run/output.txt" ||
    fail "$(head -3 "$folder/run/output.txt")"
grep -q ' | 20000 of 20000 lines$' "$folder/run/output.txt" ||
    fail "the end of the flood is missing"

# A zero is text like any other.
for isolation in inline process; do
    talk zero --isolation $isolation
    [ "$(grep -c '\] node [123] | ?binary$' "$folder/run/output.txt")" = 60 ] ||
        fail "$isolation: $(cat "$folder/run/output.txt")"
done

# Last words are kept, inline and in a process.
want_code=1
for isolation in inline process; do
    talk last --isolation $isolation
    [ "$(cut -d ' ' -f 4- "$folder/run/output.txt")" = \
        "node 3 | I can't go on" ] || fail "$(cat "$folder/run/output.txt")"
    talk last-zero --isolation $isolation
    [ "$(tail -1 "$folder/run/output.txt" | cut -d ' ' -f 4-)" = \
        "node 3 | I can't go on" ] || fail "$(cat "$folder/run/output.txt")"
    [ "$(grep -c 'node 3 | ?binary$' "$folder/run/output.txt")" = 5 ] ||
        fail "$(cat "$folder/run/output.txt")"
done

# Neither do they reach other commands.
expect 0 "$seedbed" verify "$folder/talk.yaml" --set nodes.config.say=words
says_not 'tick|made|released'
expect 0 "$seedbed" sweep "$folder/talk.yaml" --set nodes.config.say=words \
    --seeds 1..3 --json --out "$folder/sweep"
json runs_done=3

# No node is blamed for a limit of the machine.
expect 255 prlimit --cpu=1 "$seedbed" run "$srcdir/tests/scenarios/raft-chaos.yaml" \
    --set duration=5h --no-out
grep -q 'SIGKILL: .* a limit of CPU time' "$folder/stderr" || fail "$(cat "$folder/stderr")"
expect 1 "$seedbed" run "$folder/talk.yaml" --set nodes.config.say=kill --no-out
says 'died of SIGKILL'

# A program that damages the simulator's memory costs its seeds, not the sweep.
damage="--set nodes.config.say=damage"
# shellcheck disable=SC2086
expect 255 "$seedbed" run "$folder/talk.yaml" $damage --no-out
grep -q 'simulator failed .* with --isolation process, only that node dies$' \
    "$folder/stderr" || fail "$(cat "$folder/stderr")"
# shellcheck disable=SC2086
expect 255 "$seedbed" sweep "$folder/talk.yaml" $damage --seeds 1..3 \
    --out "$folder/damaged" --junit "$folder/junit.xml"
says '^ERROR .* 3 seeds: 0 passed, 0 violated, 0 unknown, 3 errors$'
says 'no verdict, seed 1: the simulator failed .* --isolation process'
grep -q '>the simulator failed at [0-9.]* s: ' "$folder/junit.xml" ||
    fail "no reason in the text: $(cat "$folder/junit.xml")"
# shellcheck disable=SC2086
expect 1 "$seedbed" sweep "$folder/talk.yaml" $damage --seeds 1..3 \
    --out "$folder/damaged" --restart --isolation process
