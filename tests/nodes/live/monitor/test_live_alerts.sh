#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each alert rule fires when it should, and only then.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires promtool
cd "$srcdir/tests/nodes/live/monitor"

rules=$srcdir/nodes/live/seedbed-alerts.yml
expect 0 promtool check rules "$rules"
expect 0 promtool test rules alerts.yml
sed -n 's/.*- alert: //p' "$rules" | while read -r alert; do
    grep -q "alertname=\"$alert\"" alerts.yml || fail "$alert has no test"
done
