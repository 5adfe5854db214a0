#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The simulator predicts the stored figures of live nodes.
command -v python3 >/dev/null || exit 77
[ "${TEST_FULL:-}" = 1 ] || set -- --seeds 1
exec python3 "${srcdir:-.}/tests/predictions/predict.py" "$@"
