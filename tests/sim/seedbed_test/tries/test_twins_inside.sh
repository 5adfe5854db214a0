#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Twins over loopback and in a hook. The real frameworks are in tests/frameworks.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/twins_inside.sh"

for way in loopback hook; do
    sees $way 'before: "request * POST /plain"' ':2 after 0'
    sees $way 'after: "request * POST /plain"' ':2 after 0'
done
sees get 'before: "request * GET /plain"' ':2 after 0'
sees plain 'before: "request * POST /plain"' ':1 after 0'
sees serial 'before: "request * POST /plain"' ':1 after 30'

for way in loopback $(sample_or_all '' process); do
    tries 1 "$way /racy /locked"
    says '^BUG +POST /racy twice at once'
    says ' 1 bug, 0 suspects'
    says_not 'no race was tried.*(routes|/locked)'
done
tries 1 'hook /login /racy /locked'
echo yes >fixed
expect 0 "$seedbed" retest out

: >fixed
for way in serial plain; do
    tries 2 "$way /racy"
    says 'No race could be tried'
done
