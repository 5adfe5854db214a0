# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# Runs stories.c in the simulator. A state is what it prints of the files a and
# b. Before each story, a holds "old".
. "${srcdir:-.}/tests/sim/linux/commands.sh"
# Without a shell and a loader, a node starts in half the time.
compile "$srcdir/tests/sim/linux/stories.c" stories -static -O0 -g0

# model, second of the power loss, steps, states that some seed must leave, and
# all states that a seed may leave.
leaves() {
    cat >s.yaml <<END
duration: $(($2 + 1)) s
disk: {model: $1}
nodes:
  count: $(sample_or_all 12 48)
  command: [./stories, $(echo "$3" | xargs | sed 's/ /, /g')]
  share: [stories]
  texts: {a: old}
faults:
  budget: none
  timed: [{at: $2 s, kind: crash, nodes: all, for: 1 ms}]
END
    echo "$4" | tr -s ' ' '\n' | grep . >wanted
    echo "$5" | tr ' ' '\n' >allowed
    : >found
    for seed in $(seq 100); do
        run 0 --seed "$seed"
        sed -n 's/.*| found //p' run/output.txt >>found
        ! grep -vxFf allowed found || fail "$1, $2 s, seed $seed: '$3' must not leave that"
        grep -vxFf found wanted >missing || return 0
    done
    fail "$1, $2 s: '$3' never leaves $(cat missing)"
}

# "certain" or "others", and optionally a file like ext4_cases.txt. A case is
# certain if an immediate power loss may leave only one state.
agrees_with_ext4() {
    grep '^[a-z]' "${2:-$srcdir/tests/sim/linux/ext4_cases.txt}" >cases
    [ -s cases ] || fail "found no cases"
    while IFS='|' read -r steps at_once later early always; do
        sort=certain
        [ "$(echo "$early $always" | wc -w)" = 1 ] || sort=others
        [ "$1" != $sort ] || leaves ext4 1 "$steps" "$at_once" "$early $always"
        [ "$1" != others ] || leaves ext4 7 "$steps" "$later" "$always"
    done <cases
}
