#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The experiment `late` finds a job that overtakes its data.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/late.sh"

tested 1 early
says '^BUG .*redis copy.*late.py:'
says 'GET text. from worker overtakes .SET text new. from api'
expect 1 "$seedbed" replay out/findings/late-*
retested 0 early commit
