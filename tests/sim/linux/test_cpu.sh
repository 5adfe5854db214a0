#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Linux programs see one model of CPU, whatever the cache of scans holds.
# other_cpus.sh compares with emulated CPUs.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/sim/linux/cpu.sh"

gcc -D_GNU_SOURCE -s -O1 -fno-builtin -fno-asynchronous-unwind-tables -o bin/machine \
    "$srcdir/tests/sim/linux/cpu/machine.c"
prints bin/machine Seedbed
gcc -D_GNU_SOURCE -O2 -o bin/machine "$srcdir/tests/sim/linux/cpu/machine.c"
prints bin/machine Seedbed
mv seen first
prints 'cp bin/machine own; ./own' Seedbed

for entry in cache/seedbed/scan-*; do
    printf x | dd of="$entry" conv=notrunc status=none
done
same env
truncate -s 3 cache/seedbed/scan-*
same env
same env XDG_CACHE_HOME=/dev/null
[ -d "$TMPDIR/seedbed-cache-$(id -u)" ] || fail "no cache without a home"
chmod 777 "$TMPDIR"/seedbed-cache-*
same env XDG_CACHE_HOME=/dev/null

for leak in x87 shared; do
    run "bin/machine $leak"
    says "the run may depend on the real CPU: machine [a-z ]*$leak"
done

# Linux needs no section headers, so they may be wrong.
printf '\377\377\377' | dd of=bin/machine bs=1 seek=45 conv=notrunc status=none
prints bin/machine Seedbed

gcc -D_GNU_SOURCE -O1 -fPIE -pie -o bin/call_sites \
    "$srcdir/tests/sim/linux/cpu/call_sites.c"
prints bin/call_sites 'good$'
