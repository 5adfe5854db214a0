# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of loops share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"

mkdir bin
compile "$srcdir/tests/sim/linux/loops/loops.c" bin/loops
compile "$srcdir/tests/sim/linux/loops/unusual.c" bin/unusual
echo 'duration: 60 s
nodes: {count: 1, command: sleep 100, share: [bin]}
clients: [{command: "true", share: [bin]}]' >s.yaml

# EXIT-CODE COMMAND ARGUMENT...: runs it on the client.
run() {
    code=$1 command=$2
    shift 2
    expect "$code" "$seedbed" run s.yaml --out run --set "clients.0.command=$command" "$@"
}
repeats() {
    expect 0 "$seedbed" replay run
    says '^the same: PASS'
}
