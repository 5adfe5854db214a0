#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Threads get past loops that wait without a system call, always in the same way.
# Only long computations take time, and loops that never end give no pass.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/sim/linux/linux.sh"

cd "$folder"
mkdir bin
compile "$srcdir/tests/sim/linux/loops/loops.c" bin/loops
compile "$srcdir/tests/sim/linux/loops/unusual.c" bin/unusual
echo 'duration: 60 s
nodes: {count: 1, command: sleep 100, share: [bin]}
clients: [{command: "true", share: [bin]}]' >s.yaml

# EXIT-CODE COMMAND ARGUMENT...: runs it on the client.
run() {
    code=$1 command=$2
    shift 2
    expect "$code" "$seedbed" run s.yaml --out run --set "clients.0.command=$command" "$@"
}
printed() {
    grep -qE "$1" run/output.txt || fail "no '$1' in: $(cat run/output.txt)"
}
repeats() {
    expect 0 "$seedbed" replay run
    says '^the same: PASS'
}

# The code of the loop later does ten million rounds of real work, at full speed.
run 0 'bin/loops flag'
printed 'flag: 20 times, 2[0-9][0-9] ms'
repeats
run 0 'bin/loops signal'
printed 'signal: 0 times, 200[0-9] ms'
run 1 'exec bin/loops store'
says 'killed by SIGSEGV'

# The node is rewound, and what happened before the loop happens only once.
run 0 'echo early; sleep 1; echo data >file; sync; bin/loops count; cat file'
printed 'count: [0-9]+ times, 30[0-9] ms'
printed '\| data$'
[ "$(grep -c early run/output.txt)" = 1 ] || fail "$(cat run/output.txt)"

# A rewind to a snapshot gives the run that one to the boot gives.
cat >shared.yaml <<'END'
duration: 3 s
shared_start: {until: ready}
nodes:
  count: 1
  share: [bin]
  log: {ready: up}
  command: echo a >f; echo up; sleep 1; echo b >>f; sleep 0.1; bin/loops draw; cat f; sleep 9
expect: {safety: true}
END
expect 0 "$seedbed" sweep shared.yaml --seeds 2..3 --jobs 1 --out sweep
says 'saved the start of 1 of 2 runs'
[ "$(sqlite3 sweep/results.sqlite 'select recheck from runs where seed = 3')" = same ] ||
    fail "the run from the snapshot was not repeated"

# Calls that move no data do not hide a computation, and alone take no more time.
run 0 'bin/loops pieces 20000; bin/loops pieces 1'
printed ' 20000: [12][0-9]{3} times, 50 ms'
printed ' 1: 4[0-9]{4} times, 50 ms'
repeats

# Without locked instructions, more than 2^32 units are free.
run 0 'bin/loops compute 90000000'
printed ' times, 0 ms'
run 0 'bin/loops calibrate'
printed 'calibrate: [0-9]{1,6} times, 0 ms'

# A calibration that extrapolates from each reading, as that of .NET does.
cat >scale.c <<'END'
#include <time.h>
static long now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000000000 + time.tv_nsec;
}
int main(void) {
    for (int round = 0; round < 100; round++)
        for (long work = 1, start = now(), took; (took = now() - start) < 4000;)
            if ((work = work * 4000 / took) > 20) return 1;
    return 0;
}
END
compile scale.c bin/scale
run 0 'sleep 1' --set nodes.cpus=2 --set 'nodes.command=bin/scale && sleep 9'

# Two waits of 20 ms, and a calibration that takes 10 to 20 ms.
run 0 'bin/loops draw bin/unusual'
printed ' times, [56][0-9] ms'
printed "\| $(bin/unusual)\$"
repeats

compile "$srcdir/tests/sim/linux/cpu/call_sites.c" bin/call_sites
run 0 'bin/loops draw bin/call_sites'

run 2 'bin/loops serve' --set 'clients.0.variables={SEEDBED_CPU_SECONDS: 2}'
printed 'pieces done'
says 'has computed for 2 s without a system call'

if grep -qw rdrand /proc/cpuinfo; then
    run 2 'bin/loops diverge'
    says 'client 2 .* it does not repeat: .* rewound'
else
    skip_part "needs a CPU with rdrand"
fi

for kind in yield read; do
    run 0 "bin/loops poll $kind"
    printed "$kind: 1[0-9]{4} times"
done

run 2 true --set 'nodes.command=bin/loops forever' --set duration=3s
says 'node 1 at 3.000 s: a thread is stuck .*/bin/loops (in never_ends )?at 0x'
run 1 'sleep 2; false' --set 'nodes.command=bin/loops forever' --set duration=3s
says '^  in a loop   node 1: .*/bin/loops '
run 0 'timeout 2 bin/loops forever; true'
nothing_left
[ "$(sample_or_all no yes)" = yes ] || exit 0

run 2 'while :; do :; done' --set duration=3s
says 'client 2 at 3.000 s: a thread is stuck in a loop'
run 0 "timeout 2 sh -c 'while :; do :; done'; true"

gcc -O1 -D_GNU_SOURCE -I"$srcdir" -o lengths "$srcdir/tests/sim/linux/loops/lengths.c" \
    "$srcdir/sim/linux/kernel/instruction.c" -lZydis
expect 0 ./lengths

run 0 'bin/loops poll clock'
printed 'clock: 2[0-9]{7} times'
# With a lower limit, a slow machine uses up its CPU time before the first preemption.
run 2 'bin/loops compute 4000000000' --set 'clients.0.variables={SEEDBED_CPU_SECONDS: 4}'
says 'has computed for 4 s without a system call.* at 0x.*SEEDBED_CPU_SECONDS'

# These need more rewinds than a node gets. The last two are counted from their
# start, which changes nothing.
run 0 'for i in 1 2 3 4 5; do bin/loops draw; done; bin/loops compute 90000000'
printed '90000000 times, 0 ms'
[ "$(grep -cE 'draw: .* [56][0-9] ms' run/output.txt)" = 5 ] || fail "$(cat run/output.txt)"
repeats
run 0 'bin/loops compute 600000000; bin/loops count'
printed '600000000 times, [1-9][0-9]+ ms'
repeats

if available go; then
    GOCACHE=$folder/cache go build -ldflags=-s -o bin/go "$srcdir/tests/sim/linux/loops/loops.go"
    run 0 bin/go
    printed 'go: [0-9]+ times'
    repeats
    run 2 'GODEBUG=asyncpreemptoff=1 bin/go forever' --set duration=3s
    says 'a thread is stuck .* in main.main at 0x'
fi
if available javac; then
    javac -d bin "$srcdir/tests/sim/linux/loops/Loops.java"
    run 0 'java -cp bin Loops'
    printed 'java: [0-9]+ times'
    repeats
fi
