#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What the calls of programs make durable in the two disk models, and how they
# meet the faults of a disk.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/sim/linux/stories.sh"

# model, time of the power loss, steps, and all states that they can leave
outcomes() {
    leaves "$1" "$2" "$3" "$4" "$4"
}

outcomes ext4 1 'create b write' 'old,- old,. old,new'
outcomes ext4 7 'create b write' 'old,. old,new'
outcomes ext4 37 'create b write' 'old,new'
outcomes ext4 1 'create b write rename' 'new,- old,- old,. old,new'
outcomes ext4 1 'create b write rename sync-folder' '000,- new,-'
outcomes ext4 1 'create b write rename sync-folder create c fsync' 'new,-'
outcomes ext4 2 'create b write rename sleep sync-folder' 'new,-'
outcomes ext4 1 'create a write sync-folder' '.,- new,-'
outcomes ext4 1 'create a write close sync-folder' 'new,-'
outcomes ext4 1 'open a map' 'map,- old,-'
# Zeros need a commit between an append and its sync. A timer can cause one.
outcomes ext4 1 'open a seek:3 write' 'old,- oldnew,-'
outcomes ext4 7 'sleep create c sleep sleep sleep open a seek:3 write' 'old,- old000,- oldnew,-'
outcomes strict 1 'open a seek:3 write' 'old,- old000,- oldnew,-'
outcomes ext4 1 'create b write look msync' 'old,new'
outcomes ext4 42 'open a map' 'map,-'
outcomes strict 1 'tmpfile write fsync link sync-folder' 'old,new'
outcomes strict 37 'create b write fsync' 'old,- old,new'
outcomes strict 1 'create b write fsync sync-folder' 'old,new'
outcomes strict 1 'create b write rename sync-folder' '.,- new,-'
outcomes strict 1 'open a write fsync unlink' '-,- new,-'

# steps of stories.c, faults, and the output with commas for line ends
meets() {
    cat >s.yaml <<END
duration: 5 s
disk: {size: 1 MiB}
nodes: {count: 1, command: exec ./stories $1, texts: {a: old}}
faults: {budget: none, beyond_budget: true, timed: [$2]}
END
    run 0
    found=$(sed -n 's/^[^|]*| //p' run/output.txt | paste -s -d ';')
    echo "$found" | grep -qxE "$3" || fail "'$1' prints '$found', expected '$3'"
}

crash='{at: 4 s, kind: crash, nodes: n1, for: 1 ms}'
full='{at: 500 ms, kind: disk-full, nodes: n1, for: 1 s}'
eio='at: 500 ms, kind: disk-eio, nodes: n1, for: 1 s'
meets 'sleep open a write fsync create b write allocate sleep write fsync' \
    "$full, $crash" 'write: ENOSPC;allocate: ENOSPC;found new,new'
meets 'create b fill close unlink-b create b write fsync' "$crash" \
    'fill: ENOSPC;found old,new'
meets 'create b write sleep fsync sleep fsync' "{$eio}, $crash" \
    'fsync: EIO;found old,000'
meets 'create b write sleep fsync sleep write fsync' "{$eio}, $crash" \
    'fsync: EIO;found old,newnew'
# After a failed sync, the cache has the new bytes and the disk has the old ones.
meets 'open a write sleep fsync sleep show show-direct show evict show' "{$eio}" \
    'fsync: EIO;new;old;new;old'
meets 'open a map sleep msync sleep msync evict show' "{$eio}, $crash" \
    'msync: EIO;map;found old,-'
meets 'open a write sleep aio-fsync direct aio-x:512' "{$eio}" 'aio-fsync: EIO;aio-x: EIO'
meets 'open a direct sleep x:512 show-direct' "{$eio}, $crash" 'x: EIO;EIO;found old,-'
meets 'create b write sleep fsync create a write fsync' \
    "{$eio, file: /home/node/a}, $crash" 'fsync: EIO;found 000,new'
"$seedbed" replay run --print-trace >trace.txt 2>&1
grep -q 'sync #[0-9]*: /home/node/b' trace.txt || fail "a sync has no path"
grep -q 'write /home/node/b @0 +3' trace.txt || fail "a write has no path"
meets 'sleep' "{at: 3 s, kind: disk-eio, nodes: n1, for: 2 s, file: a}, $crash" \
    'found EIO,-'
meets 'create b write fsync' \
    "{at: 1 s, kind: disk-bit-flip, nodes: n1, file: b}, $crash" \
    'found old,([^n]ew|n[^e]w|ne[^w])'
meets 'sleep create b write fsync' \
    "{at: 500 ms, kind: disk-slow, nodes: n1, for: 1 s, amount: 2 s},
    {at: 2 s, kind: kill, nodes: n1, for: 1 ms}" 'found old,new'
meets 'create b sleep write fsync' \
    "{at: 500 ms, kind: disk-misdirect, nodes: n1, file: b}, $crash" \
    'found (old|new),000'
# A kill keeps the page cache.
kill='{at: 2 s, kind: kill, nodes: n1, for: 1 ms}'
meets 'open a map' "$kill" 'found map,-'
meets 'open a write sleep fsync' "{$eio}, $kill, $crash" 'fsync: EIO;found new,-;found old,-'

# A store that needs a page of a full disk raises SIGBUS.
cat >s.yaml <<END
nodes: {count: 1, command: exec ./stories create b truncate:9 sleep map}
faults: {budget: none, beyond_budget: true, timed: [$full]}
END
run 1
says 'SIGBUS|Bus error|signal 7'
