#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Bind mounts that are read-only, or that two services share.
set -eu
. "${srcdir:-.}/tests/sim/linux/bind_mounts.sh"

repeats_in_clones ro
repeats_in_clones rw .:/app
