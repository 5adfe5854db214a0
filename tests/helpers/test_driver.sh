#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A test passes only if all of it has run, and a skip needs a reason.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

while IFS='|' read -r script said; do
    expect 0 "$srcdir/tests/helpers/driver.sh" --test-name t --log-file t.log \
        --trs-file t.trs -- sh -c ". \"\$0\"; $script" "$srcdir/tests/helpers/skip.sh"
    [ "$(cat stdout)" = "$said" ] || fail "$script: $(cat stdout)"
    grep -qx ":global-test-result: ${said%%:*}" t.trs || fail "$script: $(cat t.trs)"
done <<'END'
requires sh|PASS: t
false|FAIL: t
kill -9 $$|FAIL: t
requires sh no-tool; false|SKIP: t (needs no-tool)
if available no-tool; then false; fi; skip_part other|SKIP: t (needs no-tool; other)
skip_part one; false|FAIL: t
exit 77|ERROR: t
END

for seconds in 3.5 10.0 0.1 2.0 9.9 4.0; do
    echo ":cpu-seconds: $seconds t$seconds" >>t.trs
done
expect 0 "$srcdir/tests/helpers/slowest.sh" .
[ "$(sed 1d stdout | xargs)" = '10.0 t10.0 9.9 t9.9 4.0 t4.0 3.5 t3.5 2.0 t2.0' ] ||
    fail "the slowest: $(cat stdout)"
