#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A small version of `make papers` for SWIM and Lifeguard. With TEST_FULL=1, it has
# enough runs to notice a missing helper, or a suspicion that lasts a fifth longer.
set -eu

export JOBS=1
runs=40 slow=2 grid=2
[ "${TEST_FULL:-}" != 1 ] || runs=200 slow=20 grid=3
sh "${srcdir:-.}/tests/papers/swim.sh" $runs $slow
VARIANTS=Lifeguard THRESHOLD_BLOCKED=16 INTERVAL_BLOCKED=16 LENGTHS=16384 GAPS=16 \
    sh "${srcdir:-.}/tests/papers/lifeguard.sh" $grid $grid
