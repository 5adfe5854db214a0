#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Linux programs see one model of CPU: on each core, however they were built, and
# whatever the cache of scans holds. other_cpus.sh compares with emulated CPUs.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/sim/linux/linux.sh"

grep -qw avx2 /proc/cpuinfo || skip "needs a CPU with avx2"
cd "$folder"
export XDG_CACHE_HOME=$folder/cache
mkdir bin

# COMMAND [PREFIX...]: leaves the output and the digest in the file `seen`.
run() {
    printf '%s\n' 'nodes: {count: 1, command: sleep 99}' 'clients:' \
        '  - share: [bin]' "    command: $1" >s.yaml
    expect 0 "${@:2}" "$seedbed" run s.yaml --out out --json
    grep -o '"digest" *: *"[0-9a-f]*"' stdout | cat - out/output.txt >seen
}

same() {
    run bin/machine "$@"
    diff first seen || fail "the machine differs with: $*"
}

# COMMAND PATTERN
prints() {
    run "$1"
    ! grep 'real CPU' stdout || fail "$1 may see the real CPU"
    grep -qE "$2" seen || fail "$1 has printed: $(cat seen)"
}

for flags in '-static -s' '-s -O1 -fno-builtin -fno-asynchronous-unwind-tables' -O2; do
    # shellcheck disable=SC2086  # a list of words
    gcc -D_GNU_SOURCE $flags -o bin/machine "$srcdir/tests/sim/linux/cpu/machine.c"
    prints bin/machine Seedbed
    mv seen first
    for core in $(seq 0 $(($(nproc --all) - 1))); do
        ! taskset -c "$core" true 2>/dev/null || same taskset -c "$core"
    done
done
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

# A stripped Go program. The model has no ADX, unlike all CPUs since 2015.
[ ! -x /usr/bin/etcd ] ||
    prints 'GODEBUG=cpu.adx=on etcd --version' '"adx", missing CPU support'
[ ! -x /usr/bin/java ] ||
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
    javac -d bin Log.java
    prints 'java -Xint -cp bin Log' ' 2[0-9][0-9][0-9]$'
fi
[ ! -x /usr/bin/node ] ||
    prints 'node --v8-options >options; head -n 2 options' 'AVX2=1'
