#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs one test for Automake. Beside the result, its .trs file gets the CPU time
# and the reasons for a skip. A test that has left out a part does not pass, and
# a skip without a reason is an error. See skip.sh.
#
#     driver.sh --test-name NAME --log-file FILE --trs-file FILE -- COMMAND...
set -u
while [ "$1" != -- ]; do
    case $1 in
    --test-name) name=$2 ;;
    --log-file) log=$2 ;;
    --trs-file) trs=$2 ;;
    esac
    shift 2
done
shift
trap 'rm -f "$log" "$trs"; exit 130' HUP INT TERM

"$@" >"$log" 2>&1
status=$?
reasons=$(sed -n 's/^skipped: //p' "$log" | sort -u)
case $status,$reasons in
0,) result=PASS ;;
77, | 99,*) result=ERROR reasons= ;;
0,* | 77,*) result=SKIP ;;
*) result=FAIL reasons= ;;
esac
[ $status,$result != 77,ERROR ] || echo "the test was skipped without a reason" >>"$log"
echo "$result $name (exit status: $status)" >>"$log"
echo "$result: $name${reasons:+ (${reasons//$'\n'/; })}"

# The second line of `times` has the children, as in "0m1.250s 0m0.310s".
times >"$trs"
cpu=$(LC_ALL=C awk -F '[ms ]+' '{ gsub(",", ".") }
    END { printf "%.1f", 60 * ($1 + $3) + $2 + $4 }' "$trs")
{
    echo ":test-result: $result"
    echo ":global-test-result: $result"
    case $result in PASS | SKIP) echo ":recheck: no" ;; esac
    [ $result != PASS ] || echo ":copy-in-global-log: no"
    echo ":cpu-seconds: $cpu $name"
    [ -z "$reasons" ] || while IFS= read -r reason; do
        echo ":skipped: $name: $reason"
    done <<<"$reasons"
} >"$trs"
