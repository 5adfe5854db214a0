#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs each case of ext4_cases.txt on a fresh ext4 image, and copies the mounted
# image at once and after 7 s. Prints the cases with the states of the copies,
# and gives them to the two tests of ext4. Exits with 77 if it may not mount an image.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
PATH=$PATH:/usr/sbin:/sbin
if [ "${1:-}" != inside ]; then # mounts and probes end with these namespaces
    unshare --mount --pid --fork true || exit 77
    exec unshare --mount --pid --mount-proc --kill-child "$0" inside
fi
. "${srcdir:-.}/tests/sim/linux/stories.sh"

mkdir disk
mkfs.ext4 -q -T default -E lazy_itable_init=0 fresh 16M >/dev/null &&
    mount -o loop fresh disk || exit 77
printf old >disk/a
umount disk

# NAME: copies the image, again if it has changed meanwhile.
snapshot() {
    until cp image "$1" && cmp -s image "$1"; do :; done
}

# NAME: prints the state of that copy.
state() {
    mount -o loop "$1" disk
    (cd disk && "$folder/stories") | sed 's/^found //'
    umount disk
}

# steps, allowed states: prints the case.
measure() {
    cp ../fresh image
    mkdir disk
    mkfifo told
    mount -o loop image disk
    # shellcheck disable=SC2086  # each step is an argument
    (cd disk && exec "$folder/stories" $1 tell) >told &
    grep -qx 'done' told
    snapshot at-once
    sleep 7
    snapshot later
    kill $!
    wait
    umount disk
    echo "$1| $(state at-once) | $(state later) |$2"
    rm image at-once later
}

grep '^[a-z]' "$srcdir/tests/sim/linux/ext4_cases.txt" >cases
number=100
while IFS='|' read -r steps _ _ allowed; do
    mkdir $((number += 1))
    (cd $number && measure "$steps" "$allowed" >row) &
    [ $((number % 6)) -ne 0 ] || wait # some machines have only 8 loop devices
done <cases
wait
cat ./*/row | tee measured
[ "$(wc -l <measured)" -eq "$(wc -l <cases)" ] || fail "some cases were not measured"
cd "$build"
for test in test_ext4_syncs.sh test_ext4.sh; do
    TEST_FULL=1 "$srcdir/tests/sim/linux/$test" "$folder/measured"
done
