#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test_reliability.sh [short|full [NAME]...]
# Runs the tests of this folder, as test_mycelium.sh does with its own.
SEEDBED_PROGRAMS=$(pwd)
TRIAL_FOLDER=tests/reliability
export SEEDBED_PROGRAMS TRIAL_FOLDER srcdir
run=${srcdir:-.}/tests/mycelium/test_mycelium.sh
[ $# = 0 ] || exec "$run" "$@"

# half-open mostly waits, so it runs beside the others.
"$run" short half-open &
# shellcheck disable=SC2046  # one name on each line
"$run" short $(tests/reliability/trial | grep -vx half-open)
code=$?
wait $! && exit $code
