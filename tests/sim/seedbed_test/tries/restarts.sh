# shellcheck shell=sh disable=SC2154,SC2034  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What test_restarts.sh and test_restarts_quick.sh share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 redis-server
cp "$srcdir/tests/sim/seedbed_test/tries/restarts.py" "$srcdir/tests/sim/seedbed_test/tries/lean.py" .
python='share: [restarts.py, lean.py, ways], command: exec python3 -S restarts.py'

# exit code, experiment, ways, options
tries() {
    code=$1 keeps=yes client=tests others=", {name: api, count: 1, $python api}"
    case $3 in *volatile*) keeps=no ;; esac
    case $3 in *jobs*) others="$others, {name: worker, count: 1, $python worker}" ;; esac
    case $3 in *mock*) others="$others, {name: mock, count: 1, $python serve}" ;; esac
    case $3 in *inside*) others='' client=inside ;; esac
    echo "$3" >ways
    cat >s.yaml <<END
duration: 10 min
end_when: [clients]
experiments: {default: off, $2: strict}
nodes: {groups: [{name: redis, count: 1, command: exec redis-server --protected-mode no --hz 1 --save "" --appendonly $keeps}$others]}
clients: [{$python $client}]
END
    shift 3
    expect "$code" "$seedbed" test s.yaml --repeat 0 --jobs 1 --for 1h --strict --restart --out out "$@"
    [ "$("$build/tests/sim/sweep/ask_sqlite" out/results.sqlite \
        "SELECT min(outcome NOT IN ('missed', 'error')) FROM request_tries")" = 1 ] || fail 'a try was not judged'
}

# ways that are no fix, ways that are one, the exit code without a fix
replays() {
    expect 1 "$seedbed" replay out/findings/re*
    echo "$1" >ways
    expect "${3:-1}" "$seedbed" retest out --jobs 1
    ! grep -q "is fixed" stdout || fail "$1 is called a fix"
    echo "$2" >ways
    expect 0 "$seedbed" retest out --jobs 1
    says "is fixed"
}
