#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test_mycelium.sh [rest | short|full [NAME]...]
# Runs the live tests one after another, each in its own folder. Exits with 1 if
# a test fails, and with 2 if only a figure misses its requirement. Without
# arguments, it runs the short form of the quick tests; with `rest`, of all others.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
trap 'exit 1' HUP INT TERM
# tests/reliability sets both variables, to run its own program `trial`.
quick=${QUICK_TRIALS:-flow routing restart isolation format interfaces limits reload shutdown crash circuit}
PATH=$build:$build/${TRIAL_FOLDER:-tests/mycelium}:$build/tests/mycelium:$PATH
# The sanitizer keeps freed memory, which would look like a leak.
export ASAN_OPTIONS="${ASAN_OPTIONS:-}:quarantine_size_mb=4"

# shellcheck disable=SC2046,SC2086  # lists of names
case ${1:-} in
'') set -- short $quick ;;
rest) set -- short $(trial | grep -vxF "$(printf '%s\n' $quick)") ;;
esac
size=$1
shift
names=${*:-$(trial)}
passed=0 unmet='' failed=''
for name in $names; do
    echo "$name"
    if [ "$name" = monitoring ] && ! available promtool; then
        continue
    fi
    own=$(mktemp -d)
    code=0
    (cd "$own" && exec trial "$size" "$name") || code=$?
    case $code in
    0) passed=$((passed + 1)) ;;
    2) unmet="$unmet $name" ;;
    77) ;; # It has said why it was skipped.
    *)
        failed="$failed $name"
        [ ! -f "$own/broker.log" ] || tail -n 60 "$own/broker.log"
        ;;
    esac
    rm -rf "$own"
done
echo "$passed passed; too slow:${unmet:- none}; failed:${failed:- none}"
[ -z "$failed" ] || exit 1
[ -z "$unmet" ] || exit 2
