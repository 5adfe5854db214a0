#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test_reliability.sh [rest | short|full [NAME]...]
# Runs the tests of this folder, as test_mycelium.sh does with its own.
SEEDBED_PROGRAMS=$(pwd)
TRIAL_FOLDER=tests/reliability
QUICK_TRIALS='churn full-disk kill-broker recover-broker'
export SEEDBED_PROGRAMS TRIAL_FOLDER QUICK_TRIALS srcdir
exec "${srcdir:-.}/tests/mycelium/test_mycelium.sh" "$@"
