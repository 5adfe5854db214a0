#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `make trained`, in a build folder: build programs that count what they do,
# run a loaded cluster and each kind of node under faults, and build again with
# the counts. What is interrupted leaves a folder that builds as before.
#
# usage: MAKE=make train.sh COMPILER-OPTIONS
set -eu

if [ -z "$1" ]; then
    echo "make trained: needs GCC 16 or later, see what configure said" >&2
    exit 1
fi
: "${MAKE:=make}"
: "${MAKEFLAGS:=}"
case ${MAKEFLAGS%% *} in
-* | *=*) ;;
*n*) exit 0 ;; # make -n runs what calls $(MAKE) all the same
esac

forget() {
    rm -f training trained
    $MAKE -s mostlyclean
}
trap forget EXIT
trap 'exit 130' INT TERM HUP

forget
echo "building programs that count (1 of 3)"
$MAKE -s TRAINING="$1" tests/bench/bench_raft tests/bench/bench_sweep
echo "training (2 of 3)"
tests/bench/bench_raft once 30 >/dev/null
tests/bench/bench_sweep train
echo "building with what was learnt (3 of 3)"
touch training # keeps the counts
rm -f tests/bench/bench_raft tests/bench/bench_sweep
$MAKE -s mostlyclean
mv training trained
trap - EXIT
$MAKE -s all
