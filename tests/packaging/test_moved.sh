#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# An installation that was moved finds its own data, also through a link.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
unset SEEDBED_SCENARIOS
mkdir -p 'a b/bin' 'a b/share/seedbed/scenarios'
cp "$seedbed" 'a b/bin'
cp "$scenarios/echo-ring.yaml" 'a b/share/seedbed/scenarios/moved.yaml'
ln -s 'a b/bin/seedbed' link
expect 0 ./link run moved --no-out
expect 254 ./link run raft-partition --no-out
