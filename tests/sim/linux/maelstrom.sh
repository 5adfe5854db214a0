# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of `seedbed maelstrom` share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"

export SEEDBED_SCENARIOS="$scenarios"
requires /usr/bin/python3

# change SED: makes node.py from the correct node.
change() {
    sed "$1" "$scenarios/linux/maelstrom_node.py" >node.py
    chmod +x node.py
    [ -z "$1" ] || ! cmp -s node.py "$scenarios/linux/maelstrom_node.py" ||
        fail "$1 changes nothing"
}

# try CODE WORKLOAD OPTION...
try() {
    code=$1 workload=$2
    shift 2
    expect "$code" "$seedbed" maelstrom test -w "$workload" --bin node.py --out run \
        --node-count 2 --time-limit 2 --rate 40 --latency 5 "$@" "$workload"
}

# wrong SED PATTERN WORKLOAD OPTION...
wrong() {
    change "$1"
    pattern=$2
    shift 2
    try 1 "$@"
    says "$pattern"
}

# WORKLOAD...: the correct node passes each.
pass() {
    change ''
    for workload; do
        try 0 "$workload" --nemesis partition --availability total --concurrency 2n
    done
}
