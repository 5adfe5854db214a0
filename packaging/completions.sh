#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Prints the completions of a program for a shell. They are made from --help,
# which `seedbed` prints from its tables of verbs and options.
#
#     completions.sh bash|zsh|fish PROGRAM
set -eu
export LC_ALL=C

here=$(dirname "$0")
shell=$1
program=$2
name=$(basename "$program")

# rows OPTION [VERB]: prints the rows of read_help.awk for the program or for a verb.
rows() {
    option=$1
    shift
    help=$("$program" "$@" "$option") || exit
    printf '%s\n' "$help" | awk -v verb="${1:-}" -v metrics="$metrics" \
        -f "$here/read_help.awk"
}

# names SUBJECT COLUMNS: prints the values in these columns of `seedbed list`.
names() {
    "$program" list "$1" --json |
        sed -nE "s/^ *\"($2)\" : \"(.+)\",\$/\\2/p"
}

metrics=
table=$(rows --help)
if "$program" --help | grep -q 'VERB --help'; then
    table=$(rows --help-all)
    metrics=$({
        names metrics 'metric|short' | grep -v '[A-Z]' # as in faults_KIND
        names faults kind | sed 's/^/faults_/; s/-/_/g'
    } | paste -s -d '|' -)
    for verb in $(printf '%s\n' "$table" | awk '$1 == "verb" { print $2 }'); do
        table="$table
$(rows --help "$verb")"
    done
fi
printf '%s\n' "$table" | awk -F '\t' -f "$here/pass_options.awk" |
    awk -F '\t' -v program="$name" \
        -v prefix="_$(echo "$name" | tr - _)" -f "$here/write_$shell.awk"
