#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The simulator predicts the stored figures of live nodes.
. "${srcdir:-.}/tests/helpers/skip.sh"
requires python3
[ "${TEST_FULL:-}" = 1 ] || set -- --seeds 1
exec python3 "${srcdir:-.}/tests/predictions/predict.py" "$@"
