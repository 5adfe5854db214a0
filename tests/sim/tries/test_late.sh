#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The experiment `late` finds what is overtaken, and excuses impatient tests.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 redis-server
cp "$srcdir/tests/sim/tries/late.py" .

# CASE [FIX]
scenario() {
    redis="exec redis-server --protected-mode no --hz 1 --save '' --repl-diskless-sync-delay 0"
    run="exec env CASE=$1 python3 -S late.py"
    echo "${2:-}" >fix
    case $1 in
    replica*) third="name: replica, command: $redis --replicaof redis 6379" ;;
    *) third="name: worker, command: $run worker" ;;
    esac
    cat >s.yaml <<END
duration: 10 min
end_when: [clients]
experiments: {default: off, late: strict}
nodes:
  share: [late.py, fix]
  groups:
    - {count: 1, name: redis, command: $redis}
    - {count: 1, name: api, command: $run api}
    - {count: 1, $third}
clients: [{command: $run tests, share: [late.py, fix]}]
END
}

# STATUS CASE [FIX]
tested() {
    scenario "$2" "${3:-}"
    expect "$1" "$seedbed" test s.yaml --strict --repeat 0 --jobs 1 --for 1h --restart --out out
    says ' late [1-9]'
}

retested() {
    scenario "$2" "$3"
    expect "$1" "$seedbed" retest out/findings/late-*
    [ "$1" != 1 ] || says "still fails as before"
}

tested 1 early
says '^BUG .*redis copy.*late.py:'
says 'GET text. from worker overtakes .SET text new. from api'
expect 1 "$seedbed" replay out/findings/late-*
retested 0 early commit
retested 1 early retry
retested 2 early long-sleep
says 'if the fix sleeps'

tested 1 edition
says '^BUG .*redis copy'
says 'SET copy new. from worker overtakes .SET copy old'
grep -q 'races.*SET copy new' out/report.html || fail 'the page does not mark what overtakes'
retested 0 edition lock

tested 1 replica
says '^BUG .*GET /text answers .none. instead of .new'
says 'overtakes the stream from redis to replica'
retested 1 replica long-sleep
retested 2 replica longest-sleep

tested 1 shared
says '^SUSPECT .*redis parcels gains 2 rows instead of 1.*late.py:'
retested 0 shared claim
retested 1 shared lease

tested 0 views
[ -n "${TEST_FULL:-}" ] || exit 0

for trap in order replica-views sleeps burst thread-order; do
    tested 0 "$trap"
done
tested 0 early wait
tested 0 hasty lock
tested 1 hasty
says '^BUG .*redis copy'
tested 1 thread
says '^SUSPECT .*redis copy'
for fix in early:wait edition:check replica:primary; do
    tested 1 "${fix%:*}"
    retested 1 "${fix%:*}" sleep
    retested 0 "${fix%:*}" "${fix#*:}"
done
scenario replica
expect 0 "$seedbed" accept out --known known.yaml
expect 0 "$seedbed" test s.yaml --known known.yaml --strict --repeat 0 --jobs 1 --for 1h --restart --out out
