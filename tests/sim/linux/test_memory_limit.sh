#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The key memory_limit, and the guard of the real machine's memory.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

compile "$srcdir/tests/sim/linux/crashes/hog.c" hog
cat >s.yaml <<'END'
duration: 9 s
shared_start: {until: 1 s}
nodes: {groups: [{name: api, count: 1, share: [hog], command: "true", memory_limit: 16 MiB}]}
END
api=nodes.groups.api
# exit code, arguments of hog, options
hog() {
    code=$1 text=$2
    shift 2
    run "$code" --set "$api.command=./hog $text" "$@"
}

cat >compose.yaml <<'END'
services:
  a: {image: a, mem_limit: 16m}
  b: {image: a, mem_limit: 17m, memswap_limit: 32m}
  c: {image: a, mem_limit: 18m, memswap_limit: -1}
  tests: {image: a, deploy: {resources: {limits: {memory: 19m}}}}
END
expect 0 "$seedbed" translate compose.yaml --tests tests
[ "$(grep -o 'memory_limit: [0-9]*' stdout | tr -dc 0-9)" = 163219 ] || fail "wrong limits: $(cat stdout)"

# The guard also ends a program that makes no call.
expect 2 prlimit --rss=100000000 "$seedbed" run s.yaml --no-out \
    --set $api.memory_limit=null --set "$api.command=./hog w400 c9999999"
says 'api.* more memory than .ulimit -m. allows'
nothing_left

# The rest needs a machine that does not allocate a page when it is only read.
# test_machines.sh covers the others.
perl -e 'syscall 157, 41, 1, 0, 0, 0; # PR_SET_THP_DISABLE
    $at = syscall 9, 0, 64 << 20, 3, 0x22, -1, 0;
    $_ = unpack "P1", pack "Q", $at + 4096 * $_ for 0 .. 16383;
    open F, "/proc/self/smaps_rollup"; exit grep /^Anonymous: *(\d+)/ && $1 > 32768, <F>' ||
    skip "this kernel gives memory to pages that are only read"

# Pages that are only mapped, read, given back or inherited do not count.
for text in 'w15 d15 w15 p2' 'r500 p2' 'w14 f9 p2'; do
    hog 0 "$text"
    printed survived
    says_not 'memory limit'
done
hog 0 'w40 p2' --set $api.memory_limit=null --set "$api.memory=16 MiB"

for text in 'w1; head -c 20M /dev/zero >/dev/shm/big' 'w1; perl -e "syscall 9,0,20<<20,3,0x8022,-1,0"'; do
    hog 1 "$text"
    says 'killed at the memory limit'
done
for text in w16 'w16 d16'; do
    hog 1 "$text"
    says 'cause +hog was killed at the memory limit'
done
hog 2 w16 --set "$api.restart=1 s"
says 'failed at every start.*killed at the memory limit'
hog 0 'w5 p2 & ./hog p1 w12 p2; wait'
says 'exception +1 time: api: hog was killed at the memory limit'
printed_times 1 survived
for text in 's20 p2' 'w10 f1 w10 p2'; do
    hog 2 "$text"
    says 'api.* exceeded its memory limit'
done

# A kill comes at the same page after a snapshot.
snapshots_agree 0 --set "$api.command=./hog w6 f1 l20; sleep 9"
says 'exception .*killed at the memory limit'

nothing_left
