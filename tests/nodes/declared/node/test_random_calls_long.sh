#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The cases of services.random_calls{} that need several whole runs: a correct
# service passes, and a mistake that only rare settings show is found.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot addr2line

set -- "$seedbed" sweep platform/random-calls --jobs 1 --fail-fast 1 --no-out \
    --set nodes.program="$build/tests/nodes/declared/node/notes.so"
expect 0 "$@" --seeds 1..2 --set 'expect.criteria=[random_pages_compared >= 1]'
expect 1 "$@" --seeds 4..23 --set nodes.config.notes_mistake=limit \
    --set clients.0.script="require('services').random_calls{duration = '5 s'}"
says 'assertion failed'
