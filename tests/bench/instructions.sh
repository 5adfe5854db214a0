#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Counts the instructions of two seeds of some scenarios with valgrind, and fails
# if a scenario takes over 3 % more than FILE records. With --update, writes FILE.
#
#     instructions.sh FILE BUILD [--update]
#
# BUILD is a line that describes compiler, options and libraries. Instructions of
# another build are printed, but not judged. Valgrind cannot run the kernel for
# Linux programs, so strace counts its real calls and signals, in any build.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
if [ -x seedbed-linux ]; then
    . "${srcdir:-.}/tests/golden/linux/prepare.sh"
    linux='alone image'
else
    . "${srcdir:-.}/tests/helpers/command.sh"
    linux=
fi

recorded=$1
description=$2
valgrind=$(command -v valgrind) && command -v strace >/dev/null ||
    fail "valgrind or strace is not installed; run ./autogen.sh setup"

# With these, glibc uses the same string functions on every x86-64 processor.
plain=glibc.cpu.hwcaps=-AVX2,-AVX,-AVX_Fast_Unaligned_Load,-ERMS,-SSSE3
plain=$plain,-SSE4_1,-SSE4_2

# count NAME SCENARIO: prints the instructions of the engine's process. Its count
# is the largest, and includes that of its parent before the fork.
count() {
    sum=0
    for seed in 1 2; do
        expect 0 env -i GLIBC_TUNABLES="$plain" XDG_CACHE_HOME="$folder/cache" \
            "$valgrind" -q --tool=cachegrind --cache-sim=no \
            --cachegrind-out-file="$folder/$1.$seed.%p" \
            "$seedbed" run "$2" --seed $seed --no-out
        one=$(sed -n 's/^summary: *//p' "$folder/$1.$seed".* | sort -n | tail -n 1 | grep .)
        sum=$((sum + one))
    done
    echo "$1 $sum"
}

# count_kernel NAME SCENARIO: the kernel's code begins at 0x7ef000000000. Real
# time decides how often it waits for its turn, so the waits do not count.
count_kernel() {
    expect 0 env ASAN_OPTIONS=detect_leaks=0 strace -f -i -o trace "$seedbed" run "$2" --no-out
    calls=$(grep -E '\[00007ef000.{6}\] [a-z]' trace | grep -vcE 'FUTEX_WAIT|rt_sigreturn')
    signals=$(grep -cE -e '--- SIG(SYS|SEGV|ILL|TRAP) ' trace)
    printf '%s\n' "$1-real-calls $calls" "$1-real-signals $signals"
}

{
    for scenario in raft-chaos tasks-swarm broker-chaos swim-swarm; do
        count $scenario "$scenarios/$scenario.yaml"
    done
    for scenario in $linux; do
        sed -i '/loop/d' "$scenario.yaml" # real time decides when a loop is noticed
        count_kernel "linux-$scenario" "$scenario.yaml"
        count "linux-$scenario" "$scenario.yaml"
    done
} >"$folder/counts"

if [ "${3:-}" = --update ]; then
    {
        echo "# Written by \`make update-instructions\`."
        echo "build $description"
        cat "$folder/counts"
    } | tee "$recorded"
    exit
fi
before=$(sed -n 's/^build //p' "$recorded")
if [ "${before:?$recorded names no build}" != "$description" ]; then
    cat "$folder/counts"
    echo "not judged: the recorded instructions are of '$before', not of '$description'"
    sed -i '/-real-/!d' "$folder/counts"
fi
status=0
while read -r name now; do
    before=$(sed -n "s/^$name //p" "$recorded")
    echo "$name: $now; recorded: ${before:=0}"
    if [ $((now * 100)) -gt $((before * 103)) ]; then
        echo "$name takes over 3 % more: make it faster, or run" \
            "\`make update-instructions\` if the new work is intended" >&2
        status=1
    fi
done <"$folder/counts"
exit $status
