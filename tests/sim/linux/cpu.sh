# shellcheck shell=bash disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of the CPU model share. Needs bash.
. "${srcdir:-.}/tests/sim/linux/commands.sh"

grep -qw avx2 /proc/cpuinfo || skip "needs a CPU with avx2"
export XDG_CACHE_HOME=$folder/cache
mkdir bin

# COMMAND [PREFIX...]: leaves the output and the digest in the file `seen`.
run() {
    printf '%s\n' 'nodes: {count: 1, command: sleep 99}' 'clients:' \
        '  - share: [bin]' "    command: $1" >s.yaml
    expect 0 "${@:2}" "$seedbed" run s.yaml --out out --json
    grep -o '"digest" *: *"[0-9a-f]*"' stdout | cat - out/output.txt >seen
}

same() {
    run bin/machine "$@"
    diff first seen || fail "the machine differs with: $*"
}

# COMMAND PATTERN
prints() {
    run "$1"
    ! grep 'real CPU' stdout || fail "$1 may see the real CPU"
    grep -qE "$2" seen || fail "$1 has printed: $(cat seen)"
}
