#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The simulator and seedbed-node tell a program the same: at its first start, after
# a kill or a power loss, after a wipe, and after each error that both can have.
set -eu
object=$PWD/tests/nodes/learner.so
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

printf '%s\n' 'self = 1' "program = $object" 'data = disk/data' \
    'peer.1 = unix:one' 'peer.2 = unix:two' >node.conf
mkdir disk
cat >both.yaml <<END
duration: 100 s
nodes: {count: 2, program: $object}
disk: {size: 4 MiB}
expect: {may_idle: [nodes.n2]} # it never runs, like the live peer
END

told() {
    sed -n 's/^.*told /told /p' "$@"
}

# signal, then a command to put before the node: adds what one start is told to `live`.
live() {
    signal=$1
    shift
    : >said
    "$@" "$build/seedbed-node" --config node.conf >said 2>&1 &
    wait_until grep -q 'told all' said
    kill "-$signal" $!
    wait $! 2>/dev/null || true
    told said >>live
}

# seed, timed faults, options: writes what all starts are told to `simulated`.
simulate() {
    seed=$1 faults=$2
    shift 2
    expect 0 "$seedbed" run both.yaml --seed "$seed" --beyond-budget --out run "$@" \
        --set "faults.timed=[{at: 0 s, kind: crash, nodes: n2}, $faults]"
    told run/output.txt >simulated
}

same() {
    diff simulated live >&2 || fail "$1: the hosts differ"
}

live KILL
live TERM
for kind in kill crash; do
    simulate 1 "{at: 40 s, kind: $kind, nodes: n1, for: 1 s}, {at: 90 s, kind: stop, nodes: n1}"
    same $kind
done

# A timer that waits for a SYNC is shown only if that succeeds.
expect 0 "$seedbed" replay run --until 30s
says '^    timer 3  +1000.000000 s$'
says '^    clock at last step 1[0-9]\.[0-9]+ s$'
simulate 1 "" --set nodes.config.fills=1 --trace text
expect 0 "$seedbed" replay run --until 30s
says_not '^    timer 3 '
grep -m 1 with-hole run/trace.txt | grep -q '> write' || fail "the trace has a read before its write"

# Some seeds tell a wiped node that it is new, and halt it as a live peer would.
rm -r disk/data live
live KILL
for seed in 1 2 3 4 5 6 7 8; do
    simulate $seed "{at: 40 s, kind: disk-wipe, nodes: n1}, {at: 41 s, kind: crash, nodes: n1, for: 1 s}"
    ! grep -q refuses stdout || "$seedbed" replay run --until 50s | grep -q '^  node 1 .*halted' || echo alive
    echo "$(grep 'told 0' simulated | tail -n 1), $(grep -c 'a live host refuses' stdout)"
done | sort -u >starts
printf '%s\n' "$(head -n 1 live), 1" 'told 0: start 2 at 0, 0' | diff - starts >&2 ||
    fail "the starts after a wipe"

unshare -rm true 2>/dev/null || skip "this machine has no user namespaces"
rm -r disk/data live
echo 'config.fills = 1' >>node.conf
# shellcheck disable=SC2016  # for the inner shell
live TERM unshare -rm sh -c 'mount -t tmpfs -o size=4m none disk && exec "$@"' sh
simulate 1 "{at: 90 s, kind: stop, nodes: n1}" --set nodes.config.fills=1
grep -q 'error 28' live || fail "the disk is not full"
same "a full disk"
