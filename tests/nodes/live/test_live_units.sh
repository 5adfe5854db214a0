#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# systemd accepts the example units without a warning.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires systemd-analyze
cd "$folder"

sed "s,@bindir@,$build," "$srcdir/nodes/live/seedbed-node.service.in" >seedbed-node.service
cp "$srcdir/nodes/live/seedbed-node.socket" .
expect 0 systemd-analyze verify --man=no ./seedbed-node.service ./seedbed-node.socket
! grep seedbed-node stderr || fail 'systemd warns about the units'
