# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# Runs stories.c in the simulator. A state is what it prints of the files a and
# b. Before each story, a holds "old".
. "${srcdir:-.}/tests/sim/linux/commands.sh"
compile "$srcdir/tests/sim/linux/stories.c" stories

# model, second of the power loss, steps, states that some seed must leave, and
# all states that a seed may leave.
leaves() {
    cat >s.yaml <<END
duration: $(($2 + 1)) s
disk: {model: $1}
nodes: {count: $(sample_or_all 12 48), command: "exec ./stories $3", texts: {a: old}}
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
