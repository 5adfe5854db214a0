#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `.ci/run night --for` gives each step its turn, and a skip must be listed. The
# steps are stand-ins.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
mkdir -p "$folder/top/.ci" "$folder/top/packaging"
cd "$folder/top"
ln -s /bin/true autogen.sh
mkdir tests
cp -r "$srcdir/tests/helpers" tests
echo 'one: needs a CPU' >.ci/skips
ln -s /bin/true packaging/commit.sh
# A step seems to take 10 minutes, and `long` an hour.
cat >stand-ins <<'END'
night=(a long b c)
count() { SECONDS=$((SECONDS + 600)); [ "$word" != long ] || SECONDS=$((SECONDS + 3000)); }
step_a() { :; }
step_long() { [ ! -e kill ] || kill -9 $$; }
step_b() { [ ! -e fail ]; }
step_c() { tests/helpers/driver.sh --test-name one --log-file one.log --trs-file one.trs -- sh -c "$ONE"; }
END
export ONE=true
sed '/^budget=$/r stand-ins' "$srcdir/.ci/run" >.ci/run

# night CODE STEPS
night() {
    expect "$1" bash .ci/run night --for 25m
    ran=$(grep -oE '^[a-z]+  ' "$folder/stdout" | xargs)
    [ "$ran" = "$2" ] || fail "ran '$ran', expected '$2'"
}
night 0 'a long'
says '^2 of 4 steps have passed at .*; not yet: b c$'
night 0 'b c'
night 0 'a b'
night 0 long
expect 0 bash .ci/run c
touch fail kill
night 1 'a b'
says 'not yet: b \(failed\)$'
night 137 long
night 137 long
night 0 'c a'
rm fail kill
expect 0 bash .ci/run night
says '^4 of 4 '
expect 254 bash .ci/run night --for soon

expect 0 env ONE='echo skipped: needs a CPU; exit 77' bash .ci/run c
expect 1 env ONE='echo skipped: needs a tool' bash .ci/run c
says '^one: needs a tool$'
