#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The simulator predicts the stored figures of live nodes.
. "${srcdir:-.}/tests/helpers/skip.sh"
requires python3
if [ "${TEST_FULL:-}" != 1 ]; then
    python3 "${srcdir:-.}/tests/predictions/predict.py" first further blind --seeds 1 || exit
    set -- gaps # one seed is too few for its counts and tails
fi
exec python3 "${srcdir:-.}/tests/predictions/predict.py" "$@"
