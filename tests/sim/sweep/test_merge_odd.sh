#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# merge with parts that overlap, have a time limit, still run or are of an old
# release, and a merge that is killed.
set -eu
. "${srcdir:-.}/tests/sim/sweep/merge_parts.sh"

# Overlaps: a part that is in the others adds nothing.
sweep low --seeds 1..20
sweep high --seeds 16..30
expect 1 "$seedbed" merge covered low parts/*
says '^  overlap     40 runs are in more than one part'
says '^ +low \(40 of 40\), parts/1 \(14 of 20\), '
says_not '^  inexact '
is_whole covered
expect 1 "$seedbed" merge halves low high
says '^  overlap     10 runs are in more than one part'
same halves runs

# The sums of parts that overlap partly count no run twice. Every later summary
# says that they lack runs, until other parts make them exact.
lacking='criteria lack up to 20 of 60 runs'
says "$lacking"
[ "$(ask halves 'SELECT * FROM rates')" = "$(ask low 'SELECT * FROM rates')" ] ||
    fail "the rates are not those of the larger part"
facts='SELECT kind || name, runs FROM reached'
ask whole "$facts" >exact
ask halves "$facts" | paste -d '|' exact - |
    awk -F '|' '$1 != $3 || $2 < $4 { exit 1 }' &&
    [ "$(ask halves 'SELECT max(runs) FROM criteria')" -le 60 ] ||
    fail "facts and criteria are not lower bounds: $(sums halves)"
expect 1 "$seedbed" merge again halves --json
json runs_without_sums=20
expect 1 eval "$(ask again "SELECT value FROM sweep WHERE name = 'command'")" \
    --resume
says "$lacking"
for parts in "halves low high" "again"; do
    # shellcheck disable=SC2086  # several words
    expect 1 "$seedbed" merge $parts parts/*
    says_not '^  inexact '
    is_whole "${parts%% *}"
done

# A part whose sums are not added still shows its facts and its wrong rates.
cp -r high skewed
ask skewed "UPDATE rates SET observed = trials WHERE name = 'loss'"
ask skewed "INSERT INTO idle VALUES ('rare', 2)"
ask skewed "INSERT INTO criteria VALUES ('seldom', 30, 27, 27, NULL)"
expect 1 "$seedbed" merge skew low skewed
says 'OUTSIDE THE EXPECTED RANGE'
says '<- in at least 2 of 60 runs$'
says 'seldom <- not judged in 3 or more runs$'

# An error gives way to a verdict, in either order.
cp -r low erred
ask erred "UPDATE runs SET verdict = 'error', signature = NULL WHERE seed = 17"
expect 255 "$seedbed" merge mended erred
expect 1 "$seedbed" merge mended high
same mended runs
expect 1 "$seedbed" merge mended erred
same mended runs

# Killed at any write, the target has the old or the new runs, and whole run
# folders. The steps are larger than one, because most writes are alike.
expect 1 "$seedbed" merge before parts/1 parts/3
old=0
at=1
while :; do
    rm -rf killed
    cp -r before killed
    status=0
    { ODD_DISK_KILL=$at LD_PRELOAD=$build/tests/sim/sweep/odd_disk.so \
        ASAN_OPTIONS=verify_asan_link_order=0 \
        "$seedbed" merge killed parts/2 -q || status=$?; } 2>stderr
    [ $status != 1 ] || break
    [ $status = 137 ] || fail "write $at: exit code $status: $(cat stderr)"
    case $(ask killed 'SELECT count(*) FROM runs') in
    40) old=$((old + 1)) ;;
    60) ! grep -qs '"runs_done" : 40' killed/summary.json ||
        fail "killed at write $at: the old summary describes new runs" ;;
    *) fail "killed at write $at: a part of the runs" ;;
    esac
    for slug in $(ask killed 'SELECT slug FROM capsules'); do
        [ -s "killed/failures/$slug/run.json" ] || fail "write $at: no $slug"
    done
    expect 1 "$seedbed" merge killed parts/2 -q
    is_whole killed
    at=$((at + 1 + at / $(sample_or_all 2 4)))
done
[ $old -ge 5 ] || fail "only $old kills before the end"

# A timed part hides no gap between the others, also not in a later merge.
timed() {
    tries=0
    while [ "$(ask "$1" 'SELECT count(*) >= 4 FROM runs' 2>&1)" != 1 ]; do
        tries=$((tries + 1))
        [ $tries -le 20 ] || fail "too few runs in $1"
        "$seedbed" sweep echo-ring -q -j1 --for $((tries * tries * 50))ms --resume \
            --out "$@" || [ $? = 2 ] || fail "cannot sweep $*"
    done
}
expect 0 "$seedbed" merge ab a b
timed far --seed 1000000
expect 0 "$seedbed" merge near ab far
for parts in "ab c far" far; do
    # shellcheck disable=SC2086  # several words
    expect 2 "$seedbed" merge hidden $parts
    says '^  gap         3 of 20 seeds are missing: 11\.\.13$'
done
expect 0 eval "$(sed -n 's/^ *to run them: //p' stdout)"
expect 0 "$seedbed" merge hidden far
timed cut --seeds 11..9999999
expect 0 "$seedbed" merge short ab cut
expect 2 "$seedbed" merge holed a cut
says ' seeds are missing: 6\.\.10, '

# With a time limit, the parts end at different seeds. That is no gap.
timed timed/1 --shard 1/2
timed timed/2 --shard 2/2
expect 0 "$seedbed" merge night timed/*
says_not '^  gap '
expect 2 "$seedbed" merge half timed/1 far
says '^  gap         shard 2/2 is missing: seeds 2, 4, 6, \.\.\.$'
command=$(sed -n 's|^ *to run 2/2: ||p' stdout)
ms=50
until eval "$command" >stdout; do
    command=$(echo "$command" | sed "s/--for [0-9]*ms/--for $((ms *= 2))ms/")
    [ $ms -le 100000 ] || fail "the gap is not filled by: $command"
done

timed astray --shard 2/2 --seed 900000
expect 2 "$seedbed" merge strayed timed/1 astray
says 'first seeds of the shards differ: 1 in timed/1, 900000 in astray;$'

# A time limit excuses only the seeds that its own part was to run.
ring two --seeds 1..2
ring few --seeds 1..4 --shard 2/2
timed third --shard 1/3
timed aligned --shard 2/2 --seed 900001
for shard in 1/2 2/4 4/4; do
    timed "ends/${shard%/*}" --seeds 1..9999999 --shard $shard
done
for parts in "ends/1 two" "ends/1 few" "ends/1 ends/2" "timed/1 two" \
    "timed/1 third" "timed/1 aligned" "aligned timed/1"; do
    rm -rf lacking
    # shellcheck disable=SC2086  # several words
    expect 2 "$seedbed" merge lacking $parts
done
says 'first seeds of the shards differ: 900001 in aligned, 1 in timed/1;$'
expect 2 "$seedbed" merge stepwise ends/1 two
expect 2 "$seedbed" merge stepwise ends/2
expect 0 "$seedbed" merge stepwise ends/4
expect 2 "$seedbed" merge later timed/1 two
expect 2 "$seedbed" merge later two
expect 0 "$seedbed" merge later timed/2
cp -r timed/1 shared
ms=100
until [ "$(ask shared 'SELECT count(*) > 0 FROM runs WHERE seed = 2')" = 1 ]; do
    "$seedbed" sweep echo-ring -q --out shared --for $((ms *= 2))ms --shard 2/2 -j1 ||
        [ $? = 2 ] || fail "cannot sweep the second shard"
done
expect 0 "$seedbed" merge one shared

# A part that is still running, and then killed.
"$seedbed" sweep echo-ring --for 1h --shard 2/2 -j1 -q --out running &
running=$!
trap 'kill -9 $running 2>/dev/null || :; rm -rf "$folder"' EXIT
wait_for_runs running
expect 2 "$seedbed" merge early timed/1 running
says '^  unfinished  running \([0-9]+ runs?\)$'
expect 254 "$seedbed" merge running timed/1
complains "seedbed merge: running: found a sweep that is running, expected \
another folder to merge into"
kill -9 $running
wait $running 2>/dev/null || :
expect 2 "$seedbed" merge early timed/1 running
says '^  unfinished  running \([0-9]+ runs?\)$'
says_not '^  overlap '

# A sweep of the first release, and one of today's build.
tar -xzf "$srcdir/tests/released/75ca445.tar.gz" sweep small.yaml
expect 1 "$seedbed" merge released sweep
says '^VIOLATED  small, 2 seeds: '
expect 1 "$seedbed" sweep small.yaml --seeds 3..4 --out today -q
expect 1 "$seedbed" merge mixed sweep today
says '^VIOLATED  small, 4 seeds: '
says '^  builds      differ'
says '^ +seedbed itself differs$'
says '^ +sweep: seedbed 0.1.0 c86c974c53512aaf '
expect 1 "$seedbed" merge mixed sweep today
expect 254 "$seedbed" sweep small.yaml --out mixed --resume
expect 254 "$seedbed" merge released today
grep -q 'released: found a sweep of another build' stderr || fail "$(cat stderr)"

nothing_left
