#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Loops that use up their free work, or their limit of CPU time. Each case really
# computes for seconds.
set -eu
. "${srcdir:-.}/tests/sim/linux/loops.sh"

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

# Without locked instructions, more than 2^32 units are free.
run 0 'bin/loops compute 90000000'
printed ' times, 0 ms'

# A rewind repeats the earlier starts, each with its own command.
cat >upgrade.yaml <<'END'
duration: 5 s
nodes:
  count: 1
  share: [bin]
  command: echo old >>/tmp/f; sleep 9
  versions: {new: bin/loops draw bin/unusual; cat /tmp/f}
faults:
  beyond_budget: true
  timed:
    - {at: 2 s, kind: kill, nodes: n1, for: 1 s}
    - {at: 2.5 s, kind: upgrade, nodes: n1, program: new}
END
expect 0 "$seedbed" run upgrade.yaml --out run
printed_times 1 '\| old$'
repeats

run 2 'bin/loops serve' --set 'clients.0.variables={SEEDBED_CPU_SECONDS: 2}'
printed 'pieces done'
says 'has computed for 2 s without a system call'

if grep -qw rdrand /proc/cpuinfo; then
    run 2 'bin/loops diverge'
    says 'client 2 .* it does not repeat: .* rewound'
else
    skip_part "needs a CPU with rdrand"
fi

# Computing between rare calls has a higher limit. The loop takes virtual time only
# after 1,000 calls, which no CPU makes within the limit.
run 2 "perl -e 'for (;;) { \$n += \$_ for 1..1000000; getppid }'" \
    --set 'clients.0.variables={SEEDBED_CPU_SECONDS: 1}'
says 'has computed for 3 s with few system calls'
nothing_left
[ "$(sample_or_all no yes)" = yes ] || exit 0

run 2 'while :; do :; done' --set duration=3s
says 'client 2 at 3.000 s: a thread is stuck in a loop'
run 0 "timeout 2 sh -c 'while :; do :; done'; true"

gcc -O1 -D_GNU_SOURCE -I"$srcdir" -o lengths "$srcdir/tests/sim/linux/loops/lengths.c" \
    "$srcdir/sim/linux/kernel/calls/instruction.c" -lZydis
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
    go build -ldflags=-s -o bin/go "$srcdir/tests/sim/linux/loops/loops.go"
    run 0 bin/go
    printed 'go: [0-9]+ times'
    repeats
    run 2 'GODEBUG=asyncpreemptoff=1 bin/go forever' --set duration=3s
    says 'a thread is stuck .* in main.main at 0x'
fi
if available /usr/bin/javac; then
    /usr/bin/javac -d bin "$srcdir/tests/sim/linux/loops/Loops.java"
    run 0 'java -cp bin Loops'
    printed 'java: [0-9]+ times'
    repeats
fi
