#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test_reliability.sh [short|full [NAME]...]
# Runs the tests of this folder, as test_mycelium.sh does with its own.
SEEDBED_PROGRAMS=$(pwd)
TRIAL_FOLDER=tests/reliability
export SEEDBED_PROGRAMS TRIAL_FOLDER
exec "${srcdir:-.}/tests/mycelium/test_mycelium.sh" "$@"
