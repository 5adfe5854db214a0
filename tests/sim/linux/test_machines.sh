#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# On another kind of machine, a seed has the same digest, or no verdict and a reason.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

grep -qw avx2 /proc/cpuinfo || skip "needs a CPU with avx2"
mkdir bin
compile "$srcdir/tests/sim/linux/cpu/other_machine.c" other
compile "$srcdir/tests/sim/linux/crashes/hog.c" bin/hog
gcc -D_GNU_SOURCE -O1 -fPIE -pie -o bin/call_sites "$srcdir/tests/sim/linux/cpu/call_sites.c"
./other none true || skip "may not trace processes"
export ASAN_OPTIONS=detect_leaks=0 # LeakSanitizer does not work under a tracer

# exit code, command, prefix...
on() {
    printf '%s\n' 'nodes: {count: 1, command: sleep 99}' 'clients:' '  - share: [bin]' \
        "    memory_limit: ${limit:-null}" "    command: $2" >s.yaml
    code=$1 && shift 2
    expect "$code" "$@" "$seedbed" run s.yaml --no-out
}

# command, prefix...
same() {
    on 0 "$1"
    says_not 'real CPU'
    digest=$(grep '^ *digest' stdout)
    on 0 "$@"
    grep -qxF "$digest" stdout || fail "another digest for: $*"
}

same bin/call_sites ./other clears-flag
same bin/call_sites env --block-signal --ignore-signal
# In the old layout, the real vDSO follows this address.
if setarch -LR true; then
    same "perl -e 'exit grep { syscall(28, 0x2aaaaaaab000 + 4096 * \$_, 4096, 4) == 0 } 0 .. 15'" setarch -LR
else
    skip_part "may not choose the old layout of memory"
fi

on 2 'echo escaped' ./other ignores-filter
says 'does not report system calls'
on 2 'echo escaped' ./other loses-steps
says 'does not report single steps'

# The program would crash if it saw that the machine has refused its 64 GiB.
# A build with AddressSanitizer cannot start under that limit.
if ! grep -q __asan_init "$seedbed"; then
    on 2 'bin/hog w1' prlimit --data=30000000000
    says 'the machine refuses more memory'
fi

# A kernel that the machine does not start is no mistake of the program.
cp "$seedbed" .
cp "$build/seedbed-linux" .
printf '\377' | dd of=seedbed-linux bs=1 seek=18 conv=notrunc status=none # another CPU
expect 2 ./seedbed run s.yaml --no-out
says 'the machine cannot start seedbed-linux'

limit='16 MiB'
same 'bin/hog w8' ./other allocates-unwritten
on 2 'bin/hog w20' ./other allocates-unwritten
says 'also counts pages that were never written'
on 2 'bin/hog w20' ./other counts-no-faults
says 'does not count written pages'
