# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of the key `command` share. Skips the test if this machine
# cannot run commands.
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/sim/linux/linux.sh"
cd "$folder" || exit 1
disable_tools gnuplot

requires_commands

# exit code, options: runs s.yaml into the folder `run`.
run() {
    code=$1
    shift
    expect "$code" "$seedbed" run s.yaml --out run "$@"
}

# pattern (grep -E): in the output.txt of that folder.
printed() {
    grep -qE -- "$1" run/output.txt ||
        fail "nobody printed '$1':
$(head -60 run/output.txt)"
}

# number, pattern: it was printed so often.
printed_times() {
    [ "$(grep -cE -- "$2" run/output.txt)" -eq "$1" ] ||
        fail "'$2' was not printed $1 times:
$(head -60 run/output.txt)"
}

# exit code, options: a seed has the same digest after a snapshot as in `run`.
snapshots_agree() {
    code=$1
    shift
    rm -rf swept
    expect "$code" "$seedbed" sweep s.yaml --seeds 1..3 --jobs 1 --out swept "$@"
    says 'saved the start of 2 of 3'
    run "$code" --seed 3 "$@"
    digest=$("$build/tests/sim/sweep/ask_sqlite" swept/results.sqlite \
        'SELECT digest FROM runs WHERE seed = 3')
    grep -q "${digest:?}" run/run.json || fail "another digest after a snapshot: $*"
}
