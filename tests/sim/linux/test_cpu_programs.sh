#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Programs see the model of CPU on each core, however they were built, and in the
# runtimes of Go, Java and Node.js.
set -eu
. "${srcdir:-.}/tests/sim/linux/cpu.sh"

for flags in '-static -s' '-s -O1 -fno-builtin -fno-asynchronous-unwind-tables' -O2; do
    # shellcheck disable=SC2086  # a list of words
    gcc -D_GNU_SOURCE $flags -o bin/machine "$srcdir/tests/sim/linux/cpu/machine.c"
    prints bin/machine Seedbed
    mv seen first
    for core in $(seq 0 $(($(nproc --all) - 1))); do
        ! taskset -c "$core" true 2>/dev/null || same taskset -c "$core"
    done
done

# COMMAND: prints the same on a machine that does not trap the time stamp counter.
same_without_trap() {
    ./other none true || { skip_part "may not trace processes" && return; }
    run "$1"
    says_not 'real CPU'
    mv seen first
    # LeakSanitizer does not work under a tracer.
    run "$1" env ASAN_OPTIONS=detect_leaks=0 ./other ignores-counter
    diff first seen || fail "$1 differs without the trap"
}
compile "$srcdir/tests/sim/linux/cpu/other_machine.c" other
same_without_trap bin/machine

# A stripped Go program. The model has no ADX, unlike all CPUs since 2015.
if available /usr/bin/etcd; then
    prints 'GODEBUG=cpu.adx=on etcd --version' '"adx", missing CPU support'
    # Go's runtime reads the counter, and a stripped program has no unwind table.
    same_without_trap 'etcd --version'
fi
! available /usr/bin/java ||
    prints 'java -Xlog:os+cpu -version' 'family 6 model 60 stepping 3'
# The estimate in each logarithm is emulated, which takes a microsecond. Other
# functions enter its page first.
if available /usr/bin/javac; then
    cat >Log.java <<'END'
class Log { public static void main(String[] words) {
    double x = Math.exp(1) + Math.pow(2, 1.5) + Math.sin(1) + Math.cos(1) + Math.tan(1);
    long began = System.nanoTime();
    for (int i = 0; i < 1000; i++) x += Math.log(x) + Math.log10(x);
    System.out.println((System.nanoTime() - began) / 1000);
}}
END
    /usr/bin/javac -d bin Log.java
    prints 'java -Xint -cp bin Log' ' 2[0-9][0-9][0-9]$'
fi
! available /usr/bin/node ||
    prints 'node --v8-options >options; head -n 2 options' 'AVX2=1'
