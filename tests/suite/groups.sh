# shellcheck shell=sh disable=SC2154 # sourced after command.sh
# SPDX-License-Identifier: Apache-2.0
# Sets $tests to the names of the scenarios, and checks their number.
tests=
for group in formation:4 lifecycle:5 state:4 recovery:4 events:3; do
    count=0
    for file in "$scenarios/cluster-${group%:*}"-*.yaml; do
        tests="$tests $(basename "$file" .yaml)"
        count=$((count + 1))
    done
    [ $count = "${group#*:}" ] ||
        fail "found $count tests in the group ${group%:*}, expected ${group#*:}"
done

milliseconds() {
    date +%s%3N
}
