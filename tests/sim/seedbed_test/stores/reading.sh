# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of stores share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# SECONDS...: at these times, the stores of s.yaml have the lines of standard input.
# The reasons for unread services are left to `says`. A tab is shown as a bar. Only lines that match $only count.
reads() {
    cat >wanted
    expect 0 "$build/tests/sim/seedbed_test/stores/read_stores" s.yaml "$@"
    sed 's/ is unread: .*/ is unread/; s/\t/ | /g' stdout | grep -E "${only:-.}" | diff wanted - ||
        fail "other rows: $(grep unread stdout; cat stderr)"
}
