# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of kinds of failure share. The node gets crashes/ as the folder p.
. "${srcdir:-.}/tests/sim/linux/commands.sh"

mkdir p
cp "$srcdir"/tests/sim/linux/crashes/* p
cat >s.yaml <<'YAML'
duration: 9 s
nodes: {groups: [{name: api, count: 1, share: [p], command: "true"}]}
YAML
api=nodes.groups.api

# exit code, command, options
node() {
    code=$1 text=$2
    shift 2
    run "$code" --set "$api.command='cd p; $text'" "$@"
}
# command, check, the rest of the signature, options
kind() {
    text=$1 signature="\"$2: api: $3\","
    shift 3
    node 1 "$text" "$@"
    grep '"signature"' run/run.json | grep -qF -- "$signature" ||
        fail "$text: expected $signature found $(grep '"signature"' run/run.json)"
}
# file, ending, check, rest: the lines come at once, and then one in each step.
recorded() {
    file=$1.txt ending=$2
    shift 2
    kind "cat $file; $ending" "$@"
    kind "while IFS= read -r x; do printf \"%s\\n\" \"\$x\"; sleep 0.001; done <$file; $ending" "$@"
}
