#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The long cases of test_snapshots.c.
exec tests/sim/linux/run/test_snapshots long
