#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A hook sends a twin of the test's request.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/twins_inside.sh"

tries 1 'hook /login /racy /locked'
says '^BUG +POST /racy twice at once'
says ' 1 bug, 0 suspects'
says_not 'no race was tried.*(routes|/locked)'
says 'no race was tried at POST /login'
expect 0 "$seedbed" replay out/findings/twins-*
says '^the same'
