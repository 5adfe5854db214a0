#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A client with a large legal input neither hangs nor crashes.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

# count, seconds between two jobs
submits() {
    awk -v jobs="$1" -v gap="$2" 'BEGIN {
        print "name,submit_time,run_time,cpus"
        for (i = 0; i < jobs; i++) print "j," i * gap ",1,1"
    }' >jobs.csv
    expect 0 "$seedbed" run jobs-trace --no-out --set clients.0.input_file=jobs.csv \
        --set 'duration=12 s'
}

# More jobs are due at once than a step has effects.
submits 70000 0
says_not 'the run covers only'

# Reading them takes longer than a step may. test_crash_box.c checks that limit cheaply.
[ "${TEST_FULL:-}" != 1 ] || submits 12000000 1
