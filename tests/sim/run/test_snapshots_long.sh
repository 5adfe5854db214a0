#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The long cases of test_snapshots.c.
exec tests/sim/run/test_snapshots long
