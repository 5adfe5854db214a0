#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Sweeps and merges on a network file system do without the shared memory that
# SQLite's WAL mode needs. odd_disk.so plays such a file system.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"

on_nfs() {
    ODD_DISK_NFS=yes LD_PRELOAD=$build/tests/sim/sweep/odd_disk.so \
        ASAN_OPTIONS=verify_asan_link_order=0 "$seedbed" "$@"
}

# folder, journal mode, number of runs
has() {
    found=$("$build/tests/sim/sweep/ask_sqlite" "$1/results.sqlite" \
        'SELECT journal_mode, count(*) FROM pragma_journal_mode, runs')
    [ "$found" = "$2|$3" ] || fail "$1: found $found, expected $2|$3"
}

# A sweep joins a folder in which another one runs until it is stopped.
ODD_DISK_NFS=yes LD_PRELOAD=$build/tests/sim/sweep/odd_disk.so \
    ASAN_OPTIONS=verify_asan_link_order=0 \
    "$seedbed" sweep echo-ring --for 1h --shard 1/2 --out busy -j1 -q &
first=$!
trap 'kill -9 $first 2>/dev/null || :; rm -rf "$folder"' EXIT
wait_for_runs busy
expect 0 on_nfs sweep echo-ring --seeds 1..20 --shard 2/2 --out busy -j1
kill $first || fail "the first sweep has ended early"
wait $first || [ $? = 2 ] || fail "the first sweep cannot be stopped"
trap 'rm -rf "$folder"' EXIT
[ "$("$build/tests/sim/sweep/ask_sqlite" busy/results.sqlite \
    'SELECT sum(seed % 2 = 0), max(seed % 2) FROM runs')" = '10|1' ] ||
    fail "runs of one of the two sweeps are lost"

# Shards share a folder.
for shard in 1 2; do
    expect 0 on_nfs sweep echo-ring --seeds 1..200 --shard $shard/2 --out shared
done
has shared delete 200

# A sweep from a local disk can be read there, also twice, and is not changed.
expect 0 "$seedbed" sweep echo-ring --seeds 201..210 --out copied
for _ in 1 2; do
    expect 0 on_nfs merge all shared copied
done
has all delete 210
has copied wal 10

# It changes its mode when it is continued.
expect 0 on_nfs sweep echo-ring --seeds 201..220 --out copied --resume
has copied delete 20

# A merge on a local disk has the mode of that disk.
expect 0 "$seedbed" merge local shared copied
has local wal 220
nothing_left
