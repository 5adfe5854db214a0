#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# `.ci/run changed` chooses the tests of a change, and has some for each folder.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$srcdir"
choose=tests/style/choose_tests.sh

while IFS='|' read -r files expected; do
    found=$(tr ' ' '\n' <<<"$files" | $choose tests/{docs/d.sh,nodes/n,nodes/raft/r} \
        tests/sim/engine/{e,f.sh} 2>&1 | sed 's,.*/,,' | xargs)
    [ "$found" = "$expected" ] || fail "$files: found '$found', expected '$expected'"
done <<'END'
sim/engine/queue/event.h|e f.sh
tests/sim/engine/e.c|e
tests/sim/engine/helper.h tests/sim/engine/f.sh|e f.sh
nodes/config.c README.md|d.sh n
nodes/raft/README.md|
configure.ac|not judged: no folder of tests belongs to configure.ac
END

mapfile -t tests < <(find tests -name 'test_*')
find netmodel nodes packaging plots sim/*/ -name README.md | sed 's/md$/c/' |
    $choose "${tests[@]}" 2>"$folder/stderr" >/dev/null
[ ! -s "$folder/stderr" ] || fail "$(cat "$folder/stderr")"
