#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The fault stall opens a race that no pause can, and harms no correct program.
set -eu
. "${srcdir:-.}/tests/sim/linux/stalls.sh"

run 1
says 'node 1 stalls in commit'
run 0 --set "$fixed"
printed_times 0 '^\[  1\.[1-8]' # 800 ms, and then 100 ms for the thread
printed '^\[  1\.9'
grep -Eq '^1,stall,10[0-9]{8},18[0-9]{8},n1 in commit,' run/faults.csv || fail "$(cat run/faults.csv)"
expect 0 "$seedbed" report run
grep -q 'paused, 1.0.. s to 1.8.. s' run/report.html || fail "the report does not show the standstill"
run 0 --set "$fixed" --set 'faults.timed.0.for=400 ms'
printed '^\[  1\.4[5-9]'
run 2 --set faults.timed.0.function=missing
says 'never struck, because no node got to "missing"'
says_not 'stalls in'
expect 2 "$seedbed" sweep s.yaml --repeat 1 --no-out --set faults.timed.0.function=missing
says 'in every run, faults.timed.0 .* never struck, because no node got to "missing"'

# Without symbols, the function has its address.
address=$(nm race | sed -n 's/^0*\(.*\) T commit$/\1/p')
strip race
run 1 --set "faults={timed: [{at: 1 s, kind: stall, nodes: n1, function: race+0x$address, amount: 1 s}]}"
says "stalls in race\+0x$address"
run 0 --set 'nodes.command=while :; do sleep 0.1; done' \
    --set 'faults={timed: [{at: 1 s, kind: stall, nodes: n1, function: free, amount: 1 s}]}'
says 'stalls in free'

# A function is drawn also in a program that seldom wakes.
echo 'int usleep(unsigned); void nap(void) { usleep(700000); }
int main(void) { for (void (*volatile call)(void) = nap;;) call(); }' >slow.c
compile slow.c slow
run 0 --set nodes.command=./slow --set duration=9s \
    --set 'faults={timed: [{at: 1 s, kind: stall, nodes: n1, function: "na*", amount: 1 s, for: 5 s}]}'
says 'stalls in nap'
