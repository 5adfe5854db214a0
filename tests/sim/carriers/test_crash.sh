#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# A node that asserts, segfaults, exits, hangs or writes nonsense gives verdict
# `violated` (check `crash`) with node, virtual time, and signal or assertion,
# in both isolations alike; nothing is left behind.
set -u

seedbed=${SEEDBED:-./seedbed}
module=${BAD_MODULE:-$PWD/tests/sim/carriers/bad_module.so}
unsteady=$PWD/tests/helpers/unsteady.so
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
# Under a name of its own: other tests may run beside this one.
node=$folder/node-that-crashes
cp "${SEEDBED_NODE:-$(dirname "$seedbed")/seedbed-node}" "$node"
export SEEDBED_NODE=$node
passed=0 failed=0
# The pictures of a page cost more than these runs.
mkdir "$folder/bin"
ln -s /bin/false "$folder/bin/gnuplot"
PATH=$folder/bin:$PATH

cat >"$folder/bad.yaml" <<YAML
title: One node of three misbehaves
duration: "4 s"
nodes: {count: 3, program: "$module"}
network: {links: "delay 1ms"}
YAML

# Who dies of a signal of his own says where, also in a shared object that only
# the process that died had loaded.
guilty() {
    case $1 in
    "signal 11"* | "signal 6"*) tail -n +2 "$2/crash.txt" |
        grep -Eq 'bad_(node|module)\.' ;;
    esac
}

# misdeed number, what crash.txt must say
while read -r number want; do
    for isolation in inline process; do
        out=$folder/$isolation
        "$seedbed" run "$folder/bad.yaml" --set nodes.config.misdeed="$number" \
            --isolation $isolation --out "$out" >"$folder/said" 2>&1
        code=$?
        if [ $code = 1 ] && grep -q '"check" : "crash"' "$out/run.json" &&
            grep -q '"node" : 2' "$out/run.json" &&
            grep -Eq '"at_ns" : 20000' "$out/run.json" &&
            grep -Eq "^node 2 at 2\.0000.*$want" "$out/crash.txt" &&
            grep -q '<pre class="death">node 2 at 2' "$out/report.html" &&
            grep -q "^  backtrace  *$out/crash.txt" "$folder/said" &&
            ! grep -q '^\*\*$' "$folder/said" && # GLib's own words
            guilty "$want" "$out" && [ -s "$out/last_events.txt" ]; then
            passed=$((passed + 1))
        else
            failed=$((failed + 1))
            echo "misdeed $number, $isolation: exit $code, wanted '$want'"
            head -5 "$folder/said" "$out/crash.txt" 2>&1
        fi
    done
    digests=$(grep -h '"digest"' "$folder"/{inline,process}/run.json | sort -u | wc -l)
    if [ "$digests" = 1 ]; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        echo "misdeed $number: the isolations differ"
    fi
done <<EOT
2 signal 11: died of SIGSEGV in crash\(\)
3 signal 6.*misdeed == 0
4 signal 6.*misdeed == 0
5 exit status 7
6 signal 9
9 nonsense.*datagram
10 nonsense.*name
15 signal 6: died of SIGABRT in give_up\(\)
16 waits for token 5, but no SYNC before it
EOT

# Who ends the process when he is loaded or made is no run that passed, whatever
# the status.
cat >"$folder/made.yaml" <<YAML
duration: "1 s"
nodes: {count: 3, program: "$unsteady", config: {mode: none}}
YAML
# what it is told, exit code, what must be said, command
while IFS='|' read -r variable mode want text command; do
    touch "$folder/once"
    env $variable "$seedbed" $command "$folder/made.yaml" \
        --set nodes.config.mode="$mode" >"$folder/said" 2>&1
    code=$?
    if [ $code = "$want" ] && grep -Eq "$text" "$folder/said"; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        echo "$command, $variable $mode: exit $code, not $want, or no '$text'"
        head -5 "$folder/said"
    fi
done <<EOT
A=1|none|0|^PASS|run --no-out
A=1|exit|255|unsteady.so died in its make\(\): ended with status 0\$|run --no-out
A=1|exit|255|died in its make\(\)|run --no-out --workers 2
A=1|exit|255|died in its make\(\)|run --no-out --isolation process
A=1|exit|255|died in its make\(\)|verify
A=1|exit|255|died in its make\(\)|sweep --seeds 1..4 --out $folder/sweep
UNSTEADY_LOAD=1|none|254|died while it was loaded: ended|run --no-out
UNSTEADY_LOAD=1|none|254|died while it was loaded: ended|sweep --seeds 1..4 --out $folder/sweep
A=1|unborn|1|crash at 0.* node 2.* did not start: ended with status 0\$|run --no-out
A=1|unborn|0|^one digest|verify
UNSTEADY_ONCE=$folder/once|none|1|determinism at 0.* node 2.*the node died, and did not when|run --out $folder/once.run --workers 2
EOT

# What the C library says about damaged memory is shown for one run only. Among
# the runs of a sweep, nobody would know whose it is.
for command in run 'sweep --seeds 1..2'; do
    "$seedbed" $command "$folder/made.yaml" --no-out \
        --set nodes.config.mode=damage >"$folder/said" 2>&1
    bare=$(grep -c '^free(): damaged$' "$folder/said")
    if [ "$bare" = "$([ "$command" = run ] && echo 1 || echo 0)" ] &&
        grep -q 'in its free() .* --isolation process' "$folder/said"; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        echo "$command: damaged memory"
        head -5 "$folder/said"
    fi
done

# Killed half-way: SIGTERM leaves only a complete folder, and SIGKILL nothing.
scenarios=${SCENARIOS:-${srcdir:-.}/tests/scenarios}
for isolation in inline process; do
    for signal in TERM KILL; do
        mkdir "$folder/half"
        "$seedbed" run "$scenarios/raft-chaos.yaml" --isolation $isolation \
            --set duration="5000 s" --out "$folder/half/run" \
            >"$folder/said" 2>&1 &
        victim=$!
        for _ in $(seq 1200); do
            [ -n "$(ls -A "$folder/half")" ] && break
            sleep 0.1
        done
        sleep 0.3
        kill -$signal $victim
        wait $victim 2>/dev/null
        if [ $signal = TERM ]; then
            grep -q '"interrupted"' "$folder/half/run/run.json" || failed=$((failed + 1))
            rm -rf "$folder/half/run"
        fi
        for _ in $(seq 100); do
            [ -z "$(ls -A "$folder/half")" ] && ! pgrep -f "$folder/half" \
                >/dev/null && break
            sleep 0.1
        done
        if [ -z "$(ls -A "$folder/half")" ] &&
            ! pgrep -f "$folder/half" >/dev/null; then
            passed=$((passed + 1))
        else
            failed=$((failed + 1))
            echo "SIG$signal, $isolation: left $(ls -A "$folder/half")"
        fi
        rm -rf "$folder/half"
    done
done

# No stray process, no zombie.
if pgrep -f "$node" >/dev/null; then
    echo "stray node processes:"
    pgrep -af "$node"
    failed=$((failed + 1))
else
    passed=$((passed + 1))
fi
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
