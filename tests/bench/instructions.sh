#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Counts the instructions of two seeds of four scenarios with valgrind, and fails
# if a scenario takes over 3 % more than FILE records. With --update, writes FILE.
#
#     instructions.sh SEEDBED FILE BUILD [--update]
#
# BUILD is a line that describes compiler, options and libraries. Counts of
# another build are printed, but not judged.
set -eu

seedbed=$1
recorded=$2
build=$3
scenarios=$(dirname "$0")/../scenarios
if ! valgrind=$(command -v valgrind); then
    echo "instructions: valgrind is not installed; run ./autogen.sh setup" >&2
    exit 1
fi
folder=$(mktemp -d "${TMPDIR:-/tmp}/seedbed-instructions-XXXXXX")
trap 'rm -rf "$folder"' EXIT

# With these, glibc uses the same string functions on every x86-64 processor.
plain=glibc.cpu.hwcaps=-AVX2,-AVX,-AVX_Fast_Unaligned_Load,-ERMS,-SSSE3
plain=$plain,-SSE4_1,-SSE4_2

# count SCENARIO SEED: prints the instructions of the engine's process. Its count
# is the largest, and includes that of its parent before the fork.
count() {
    if ! env -i GLIBC_TUNABLES="$plain" "$valgrind" -q --tool=cachegrind \
        --cache-sim=no --cachegrind-out-file="$folder/$1.$2.%p" \
        "$seedbed" run "$scenarios/$1.yaml" --seed "$2" --no-out \
        >"$folder/log" 2>&1; then
        cat "$folder/log" >&2
        return 1
    fi
    sed -n 's/^summary: *//p' "$folder/$1.$2".* | sort -n | tail -n 1 | grep .
}

for name in raft-chaos tasks-swarm broker-chaos swim-swarm; do
    first=$(count $name 1)
    second=$(count $name 2)
    echo "$name $((first + second))"
done >"$folder/counts"

if [ "${4:-}" = --update ]; then
    {
        echo "# Written by \`make update-instructions\`."
        echo "build $build"
        cat "$folder/counts"
    } | tee "$recorded"
    exit
fi
before=$(sed -n 's/^build //p' "$recorded")
if [ "${before:?$recorded names no build}" != "$build" ]; then
    cat "$folder/counts"
    echo "not judged: the recorded counts are of '$before', not of '$build'"
    exit
fi
status=0
while read -r name now; do
    before=$(sed -n "s/^$name //p" "$recorded")
    echo "$name: $now instructions; recorded: ${before:=0}"
    if [ $((now * 100)) -gt $((before * 103)) ]; then
        echo "$name takes over 3 % more: make it faster, or run" \
            "\`make update-instructions\` if the new work is intended" >&2
        status=1
    fi
done <"$folder/counts"
exit $status
