# shellcheck shell=sh disable=SC2154,SC2034  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What test_twins.sh and test_twins_quick.sh share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 redis-server sqlite3
cp "$srcdir/tests/sim/seedbed_test/tries/lean.py" .

cat >rates.yaml <<'END'
duration: 10 min
end_when: [clients]
experiments: {default: off, twins: on, again: on, pairs: on}
nodes:
  groups:
    - {name: redis, count: 1, command: exec redis-server --protected-mode no --hz 1 --save ""}
    - {name: api, count: 1, command: exec python3 -S twins.py api, share: [twins.py, lean.py]}
    - {name: rates, count: 1, command: exec python3 -S twins.py api, share: [twins.py, lean.py]}
clients: [{command: python3 -S twins.py tests, share: [twins.py, lean.py], variables: {ROUTES: teams}}]
END
grep -v 'name: rates' rates.yaml >s.yaml
fix() {
    sed "s/^FIX = .*/FIX = '$1'/" "$srcdir/tests/sim/seedbed_test/tries/twins.py" >twins.py
}
# exit code, routes, folder, [scenario]
try() {
    expect "$1" "$seedbed" test "${4:-s.yaml}" -j1 --repeat 0 --for 1h --record /dev/null --out "$3" \
        --set "clients.0.variables.ROUTES=$2"
}
line_of() {
    echo "twins.py:$(grep -n "# the $1" twins.py | cut -d: -f1)"
}
# Tries the experiments for webhooks and rate limits.
outside() {
    expect 0 "$seedbed" test rates.yaml -j1 --repeat 0 --for 1h --record /dev/null --out outside --strict \
        --set 'experiments={default: off, reorder: on, throttle: on}' --set 'clients.0.variables.ROUTES=plan/a=1 plan/a=2 mood/a=1 mood/a=2 stripe-plan=a stripe-plan=b tell'
}
