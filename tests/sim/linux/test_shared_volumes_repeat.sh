#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Random changes of a shared volume repeat with other workers, and in a replay.
set -eu
. "${srcdir:-.}/tests/sim/linux/shared_volumes.sh"

churn 2
churn 3
digest=$(grep ' digest ' stdout)
churn 3 --workers 2 --isolation process
says "$digest"
rm -r first
expect 0 "$seedbed" replay run
