#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The scenarios mycelium-* pass, and fail if a message is missing or misplaced.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
cd "$folder"

# run CODE NAME EDIT: runs a scenario that sed has changed.
run() {
    sed "$3" "$scenarios/mycelium-$2.yaml" >changed.yaml
    rm -rf out
    expect "$1" "$seedbed" run changed.yaml --seed 1 --out out
}

# judge NAME TOTAL EDIT COMPLAINT
judge() {
    run 0 "$1" ''
    says "took the expected messages, $2 in all"
    run 1 "$1" "$3"
    says "$4"
}

judge flow 280 '/group:/d' 'messages of execution, expected 20'
judge interfaces 280 '/group:/d' 'took [0-9]+ messages of .*, expected'
judge routing 122 's/topics: system/& signals/' \
    'c6 took 1 message of signals, expected 0'
judge scaling 25000 's/max_connections: 1000/routing: queue/' \
    'of scaling_test, expected 500'
judge restart 200 's/, for: "200 ms"//' 'c2 took 100 messages .* expected 200'
judge isolation 51 's/messages: 1}/messages: 2}/' 'took 52 .* expected 51'
judge format 238 's/validation: security/max_message_size: "290 B"/' \
    'of market_data, expected 38'
# A second group keeps all messages, like a leak.
judge memory 6000 '$a\  - {program: consumer, stop: "50 ms", config: {topics: memory_test, group: idle}}' \
    'of memory_test, expected 600'

for wrong in system system=x 'system=1 system=2' 'a..b=1'; do
    run 254 routing "s/system=40/$wrong/"
    grep -q 'expect: found' stderr || fail "$(cat stderr)"
done
