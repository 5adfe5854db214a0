# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of tests/scenarios/linux share. With the argument `night`, a test
# runs many seeds.
. "${srcdir:-.}/tests/sim/linux/commands.sh"

night=${1:-}
export SEEDBED_SCENARIOS="$scenarios"

# passes SEEDS SCENARIO OPTION...: without `night`, runs only the seed that `fails` found last.
passes() {
    seeds=$1 scenario=linux/$2
    shift 2
    if [ -n "$night" ]; then
        expect 0 "$seedbed" sweep "$scenario" --seeds "1..$seeds" --no-out "$@"
    else
        expect 0 "$seedbed" run "$scenario" --seed "$seed" --no-out "$@"
    fi
}

# fails PATTERN SCENARIO OPTION...: sets `seed` to the first one that fails.
fails() {
    pattern=$1 scenario=linux/$2 seed=1
    shift 2
    while "$seedbed" run "$scenario" --seed $seed --no-out "$@" >stdout; do
        [ $((seed += 1)) -le 30 ] || fail "$scenario $*: 30 seeds pass"
    done
    says "$pattern"
}
