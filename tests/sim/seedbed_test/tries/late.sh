# shellcheck shell=sh disable=SC2154,SC2034  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What test_late.sh and test_late_quick.sh share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 redis-server
cp "$srcdir/tests/sim/seedbed_test/tries/late.py" .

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
    grep -q ' late [1-9]' out/report.html || fail 'no message was held'
}

retested() {
    scenario "$2" "$3"
    expect "$1" "$seedbed" retest out/findings/late-*
    [ "$1" != 1 ] || says "still fails as before"
}
