#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# Reads the paths of changed files, and prints those of the TESTs that
# `.ci/run changed` runs for them.
#
#     git diff --name-only | tests/style/choose_tests.sh TEST...
set -u
all=$(printf '%s\n' "$@")

# FILE: prints its tests. Fails if there are none.
tests_of() {
    local pattern folder=tests/${1#tests/}

    ! grep -xF "${1%.c}" <<<"$all" || return 0
    case $1 in
    docs/reference/*) pattern='sim/cmd/test_(manual|reference)' ;;
    README.md | docs/*) pattern=docs/ ;;
    *.md) return 0 ;;
    .ci/*) pattern=style/ ;;
    plots/wireshark/*) pattern=sim/capture/ ;;
    plots/*) pattern=sim/report/ ;;
    sim/companion/*) pattern=sim/protocols/ ;;
    sim/linux/verdicts/*) pattern='sim/(protocols/|linux/test_command)' ;;
    sim/linux/compose/*) pattern='sim/(scenario|linux/compose)/' ;;
    sim/linux/carrier/*) pattern=sim/carriers/ ;;
    sim/*/verbs/*) pattern='sim/(cmd|nights)/' ;;
    sim/linux/run/*) pattern='sim/(linux/)?run/' ;;
    sim/linux/util/*) pattern=sim/util/ ;;
    sim/linux/containers/*) pattern='sim/(engine/|linux/containers/|.*compose)' ;;
    sim/linux/hooks/* | sim/seedbed_test/stacks/*) pattern=sim/seedbed_test/tries/ ;;
    sim/linux/image/*) pattern='sim/.*(image|compose)' ;;
    *)
        # The nearest folder with tests. Of a whole layer, only its own tests.
        while folder=${folder%/*} && [[ $folder == */*/* ]]; do
            ! grep "^$folder/" <<<"$all" || return 0
        done
        pattern="${folder#tests/}/[^/]*$"
        ;;
    esac
    grep -E "^tests/$pattern" <<<"$all"
}

while IFS= read -r file; do
    tests_of "$file" || echo "not judged: no folder of tests belongs to $file" >&2
done | sort -u
