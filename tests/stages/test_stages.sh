#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The table has every scenario once, and stages.sh reports failures.
# shellcheck disable=SC2154  # $folder and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

disable_tools gnuplot addr2line
unset SEED REPEAT OPTIONS VERBOSE TABLE
stages=$srcdir/tests/stages/stages.sh
export OUT="$folder/out"

expect 0 "$stages" --list
awk '{ print "platform/" $7 }' "$folder/stdout" | sort >"$folder/staged"
expect 0 env SEEDBED_SCENARIOS="$scenarios" "$seedbed" list scenarios --json
grep -F "\"$scenarios/platform/" "$folder/stdout" |
    sed 's,.*/\(platform/.*\)\.yaml".*,\1,' | sort |
    diff - "$folder/staged" ||
    fail "stages.txt must name each scenario (<) once, and no others (>)"

expect 0 env SEEDBED_SCENARIOS="$scenarios" "$seedbed" run platform/events-contract --no-out
expect 254 env SEEDBED_SCENARIOS="$scenarios" "$seedbed" run platform/swram
grep -q 'did you mean the scenario "platform/swarm"' "$folder/stderr" ||
    fail "no hint: $(cat "$folder/stderr")"

export TABLE="$folder/table"
cat >"$TABLE" <<END
first   change  86400  optional  1    1
    events-contract
second  change  86400  required  all  2
    registry-contract
third   night   86400  required  1    1
    economics-contract
late    week    0      required  1    1
    settlement
END
expect 0 "$stages"
says '^  PASS +registry-contract, 2 seeds'
says '^stage second: passed'
says_not third
grep -q 'tests="2" failures="0"' "$OUT/registry-contract.xml" || fail "no JUnit"
expect 0 "$stages" economics-contract
says_not 'first|second'
expect 254 "$stages" change nightly
complains "stages: found 'nightly', expected a cadence, a stage or a scenario of stages.txt"

expect 1 "$stages" week
says '^stage third: passed'
says '^stage late: FAILED: settlement exceeded the time limit of 0 s'
grep -q '<error .*not begun' "$OUT/settlement.xml" || fail "JUnit has no error"

# OPTIONS are words, so YAML's escapes stand for the blanks.
# shellcheck disable=SC2089,SC2090
export OPTIONS='--set expect.criteria=["events\x20<=\x2010","crashes\x20>=\x202"]'
expect 2 "$stages" first
expect 1 "$stages" night
says '^stage first: FAILED: events-contract did not pass'
says '^stage second: FAILED'
says '^stage third: not run, because second failed$'
grep -q '<error .*not begun' "$OUT/economics-contract.xml" || fail "the old JUnit stays"
[ ! -e "$OUT/economics-contract" ] || fail "the old sweep stays"
says 'missed events <= 10: measured [0-9]+, bound 10, off by \+[0-9]+ \(count\)$'
says 'missed crashes >= 2: measured 0, bound 2, off by -2 '
cmp "$folder/stdout" "$OUT/report.txt" || fail "the report differs"
