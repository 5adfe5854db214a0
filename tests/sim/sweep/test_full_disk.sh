#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Sweeps and runs on a disk that is full or read-only.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
mkdir tiny archive
mount -t tmpfs -o size=160k none tiny 2>/dev/null || skip "needs the right to mount"
trap 'umount "$folder/tiny" 2>/dev/null || :; rm -rf "$folder"' EXIT
disable_tools gnuplot addr2line
# So short a run cannot judge its liveness.
chaos=$folder/raft-chaos.yaml
sed '/^  liveness:/d' "$scenarios/raft-chaos.yaml" >"$chaos"
short='duration=2 s'

# What is kept where nobody can write is still good to compare with.
expect 1 "$seedbed" sweep "$chaos" --seeds 1..20 --set "$short" \
    --set 'expect.elections=500..' --out bad
mount --bind bad archive
got=0
mount -o remount,ro,bind archive
"$seedbed" sweep "$chaos" --seeds 1..20 --set "$short" --since archive \
    --set 'expect.may_idle=[faults.random.7, faults.random.12]' --out kept >stdout 2>stderr || got=$?
umount archive
[ "$got" = 0 ] || fail "--since, read only: $got: $(cat stderr)"
says '^  resolved    elections: '

# A full disk is one line, and what was there stays.
got=0
"$seedbed" sweep "$chaos" --seeds 1..2000 --set "$short" --out tiny/full \
    -q 2>stderr || got=$?
full=$(cat stderr)
[ "$("$build/tests/sim/sweep/ask_sqlite" tiny/full/results.sqlite 'PRAGMA integrity_check')" = ok ] ||
    got=damaged
umount tiny
[ "$got" = 255 ] || fail "full disk: $got: $full"
[ "$(printf '%s\n' "$full" | wc -l)" = 1 ] || fail "full disk: $full"

for size in 8 48; do
    mount -t tmpfs -o size=${size}k none tiny
    expect 255 "$seedbed" sweep "$chaos" --seeds 1..2 --out tiny/full -q
    umount tiny
    grep -qE 'No space left|disk is full' stderr || fail "$(cat stderr)"
done

# A failed run has its page, or there is an error. With more space, the
# next sweep adds what is missing.
enable_tools
late=0
for size in 50 100 150 200 250 300 350 400; do
    mount -t tmpfs -o size=${size}k none tiny
    got=0
    "$seedbed" run "$scenarios/canary.yaml" --out tiny/run >stdout \
        2>stderr || got=$?
    [ -e tiny/run/report.html ] && page=1 || page=255
    umount tiny
    [ "$got" = $page ] || fail "$size KiB: $got, page: $page"
    [ "$got" = 1 ] || [ "$(grep -c 'tiny/run/[a-z]' stderr)" = 1 ] ||
        fail "$size KiB: $(cat stderr)"
    if grep -qE 'report.html|[.]svg' stderr; then
        late=1
    fi
done
[ $late = 1 ] || fail "no disk was full at the end of a run"
mount -t tmpfs -o size=200k none tiny
expect 255 "$seedbed" sweep "$scenarios/canary.yaml" --seeds 1..2 \
    --out tiny/sweep -q
[ "$(wc -l <stderr)" = 1 ] || fail "full disk: $(cat stderr)"
mount -o remount,size=8m tiny
expect 1 "$seedbed" sweep "$scenarios/canary.yaml" --seeds 1..2 \
    --out tiny/sweep --resume -q
[ -e "$(echo tiny/sweep/failures/*/report.html)" ] || full=missing
umount tiny
[ "$full" != missing ] || fail "--resume adds no page"
