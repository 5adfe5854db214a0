#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Every path may have blanks, colons and quotes, and printed commands can be
# pasted into a shell.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
odd="file:a 'b: \"c #d=e"
mkdir "$odd"
cp "$build/seedbed" "$build/seedbed-node" "$build/clock-ahead.so" "$odd"
cp "$build/tests/nodes/echo_stuck.so" "$odd/$odd.so"
cp "$scenarios/echo-ring.yaml" "$odd/$odd.yaml"
seedbed=$odd/seedbed
set -- "$odd/$odd.yaml" --set "nodes.program=$odd/$odd.so"

# EXIT-CODE PATTERN: runs the command that follows the pattern in stdout.
paste() {
    command=$(sed -n "s/^$2//p" stdout | head -n 1)
    [ -n "$command" ] || fail "no command after '$2': $(cat stdout)"
    expect "$1" sh -c "$command"
}

expect 1 "$seedbed" run "$@" --isolation process --out "$odd/run"
paste 1 '  replay  *'
says '^the same: VIOLATED'
expect 0 "$seedbed" report "$odd/run"
expect 0 "$seedbed" shrink "$odd/run" --jobs 1
paste 1 '  replay  *'
expect 0 "$seedbed" verify "$@" --workers 1 --isolation inline
[ ! -s stderr ] || fail "verify: $(cat stderr)"

expect 1 "$seedbed" sweep "$@" --seeds 1..2 --shard 1/2 --out "$odd/part"
[ -s "$odd/part/results.sqlite" ] || fail "the database is elsewhere"
sed -i '/ replay /!d' stdout
paste 1 '    '
expect 1 "$seedbed" merge "$odd/all" "$odd/part"
paste 1 ' *to run them: '
says '^VIOLATED .* 2 seeds'
expect 1 "$seedbed" retest "$odd/all" --repeat 1 --out "$odd/again" --program-of "$@"

# After a rebuild, and without the original.
cp "$build/tests/nodes/echo.so" "$odd/$odd.so"
expect 1 "$seedbed" replay "$odd/run"
cp stdout different
paste 1 'to run the stored copy instead: '
says '^the same: VIOLATED'
tail -n 1 different >stdout
paste 0 '  '
rm "$odd/$odd.so"
expect 1 "$seedbed" replay "$odd/run"
says '^the same: VIOLATED'
nothing_left
