#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A small version of `make papers` for SWIM and Lifeguard. It has enough runs to
# notice a missing helper, or a suspicion that lasts a fifth longer.
set -eu

export JOBS=1
sh "${srcdir:-.}/tests/papers/swim.sh" 200 20
VARIANTS=Lifeguard THRESHOLD_BLOCKED=16 INTERVAL_BLOCKED=16 LENGTHS=16384 GAPS=16 \
    sh "${srcdir:-.}/tests/papers/lifeguard.sh" 3 3
