#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# In a build with --disable-linux, the verbs work on built-in nodes, and all
# that needs Linux programs is refused in one line.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

refuses() {
    expect 254 "$seedbed" "$@"
    if [ "$(wc -l <stderr)" != 1 ] ||
        ! grep -q 'needs a build without --disable-linux' stderr; then
        fail "$*: $(cat stderr)"
    fi
}

echo '{duration: 1 s, nodes: {count: 1, command: "true"}}' >command.yaml
echo '{duration: 1 s, nodes: {count: 1, image: none.tar}}' >image.yaml
echo 'services: {db: {image: none}}' >compose.yaml
echo '{duration: 1 s, nodes: {count: 1}, clients: [{command: "true"}]}' >client.yaml
echo '{duration: 1 s, nodes: {count: 1, program: command}}' >program.yaml
for file in command.yaml client.yaml image.yaml program.yaml compose.yaml; do
    refuses run $file
    refuses sweep $file --seeds 1..2 --jobs 1
done
refuses test -- true
refuses translate compose.yaml
refuses accept .
refuses maelstrom test -w echo --bin /bin/cat
refuses exec true
refuses list calls
refuses list compose

# The crash causes a second election. Faults for Linux programs do no harm.
cat >fails.yaml <<END
duration: 4 s
nodes: {count: 3, program: raft-kv}
faults:
  timed:
    - {at: 1 s, kind: drop-idle, nodes: all, amount: 1 ms, for: 1 s}
    - {at: 1 s, kind: move, nodes: followers, for: 1 ms}
    - {at: 2 s, kind: crash, nodes: leader, for: 1 s}
expect: {elections: 1..1}
END
disable_tools gnuplot
expect 1 "$seedbed" run fails.yaml --out run
expect 1 "$seedbed" replay run
says 'same'
expect 0 "$seedbed" shrink run --jobs 1
expect 0 "$seedbed" report run
expect 0 "$seedbed" pack run
expect 1 "$seedbed" sweep fails.yaml --seeds 1..2 --jobs 1 --quiet --out sweep
expect 0 "$seedbed" report sweep
expect 1 "$seedbed" retest sweep --jobs 1
cp -r sweep project
"$build/tests/sim/sweep/ask_sqlite" project/results.sqlite \
    "update sweep set value = 'compose.tests=tests' where name = 'sets'"
refuses merge merged project
expect 0 "$seedbed" list scenarios
says raft-chaos
if grep 'needs a build' stdout; then
    fail 'list scenarios: found a refusal in place of a title'
fi
expect 1 "$seedbed" replay run.tar.gz
refuses replay run --exec 1 -- true
expect 1 "$seedbed" run fails.yaml --out finding
echo '{"kind": "lost"}' >finding/finding.json
refuses retest finding --quiet
