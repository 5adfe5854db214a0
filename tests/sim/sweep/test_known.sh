#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Known failures, and the run without faults of a Compose sweep.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot addr2line
mkdir "$folder/project"
cd "$folder/project"

sweep() {
    code=$1
    shift
    expect "$code" "$seedbed" sweep --seeds 1..4 --jobs 1 "$@"
}
# Pastes the entries that the last sweep has printed.
accept() { sed -n '/^# To accept/,$p' "$folder/stdout" >>seedbed-known.yaml; }

# More known failures than a run has room for come before a new one.
cat >s.yaml <<'END'
duration: 9 s
nodes: {count: 1, script: 'print("red") sleep("2 s") print("blue")'}
clients:
  - {count: 20, script: 'sleep("1 s") error("old <é> \\ bug")'}
  - script: sleep("3 s") error("new bug")
END
sweep 1 s.yaml --out all --junit new/deep/junit.xml --csv all/tables/runs.csv
test -s new/deep/junit.xml -a -s all/tables/runs.csv
says_not 'new bug'
accept
sweep 1 s.yaml --out all --resume
says '^  script-error: .*new bug'
says '^  known +script-error: .*old'
accept
expect 1 "$seedbed" replay "$(dirname "$(grep -l 'new bug' all/failures/*/run.json)")"
says 'new bug'
# A run that is not repeated yet does not pass.
sweep 2 s.yaml --out all --resume --for 1ns
printf -- '- {kind: gone, reason: x}\n- {kind: foreign, scenario: t, reason: x}\n' >>seedbed-known.yaml
sweep 0 s.yaml --out all --resume --junit junit.xml
says '4 passed, .*with known failures'
says 'did not occur'
says_not foreign
grep -q 'skipped message="in 4 runs' junit.xml
expect 0 "$seedbed" report all
grep -q 'PASS.*with known failures' all/report.html
sweep 1 s.yaml --out all --resume --known /dev/null
says '4 violated'

# The lines of the code move, and Windows saves the file.
sed -i '1i# moved' s.yaml
sed -i '1s/^/\xef\xbb\xbf/; s/$/\r/' seedbed-known.yaml
expect 0 "$seedbed" run s.yaml --no-out
says '^  known: .*new bug'
sweep 0 s.yaml --out a --shard 1/2
sweep 0 s.yaml --out b --shard 2/2
expect 0 "$seedbed" merge both a b --junit both/xml/junit.xml
says '4 runs, such as seed 1: not fixed'
expect 254 "$seedbed" merge mixed a all
grep -q 'another list of known failures' "$folder/stderr"

# The log of a failure has no later lines of other hosts.
while read -r code keys; do
    echo "[{message: new, reason: x}, {message: old, reason: x, $keys}]" >seedbed-known.yaml
    expect "$code" "$seedbed" run s.yaml --no-out
done <<'END'
0 log: red, unless: blue
1 log: [red, blue]
1 unless: red
1 kind: script-error
1 scenario: t
254 log: "("
254 kind: ""
254 unles: red
END
echo '- kind: x' >seedbed-known.yaml
sweep 254 s.yaml
complains 'seedbed sweep: seedbed-known.yaml:1:3: found a map, expected an entry with the key reason'
echo '# all fixed' >seedbed-known.yaml

requires_commands
# Two processes of a service crash, and then a test fails.
mkdir mounted
cd mounted
cat >compose.yaml <<'END'
x-here: &here {image: none, x-seedbed: {image: null, volumes: null}}
x-seedbed: {faults: {timed: []}}
services:
  server:
    <<: *here
    command: [sh, -c, 'sleep 1; sh -c "kill -SEGV \$$\$$"; sleep 9; sh -c "kill -BUS \$$\$$"; sleep 999']
  tests:
    <<: *here
    volumes: [".:/srv/app:ro"]
    command: [sh, -c, 'sleep 20; echo 1..2; echo ok 1 - reads; echo not ok 2 - writes; exit 1']
END
for kind in SIGSEGV SIGBUS 'test: writes'; do
    sweep 1 compose.yaml --tests tests --resume --junit out/junit.xml
    says "^- kind: .*$kind"
    says 'a run without faults fails'
    says 'it also fails without faults'
    accept
done
sweep 0 compose.yaml --tests tests --junit out/junit.xml
says_not 'without faults'
expect 1 grep '<failure' out/junit.xml
expect 2 "$seedbed" mutate compose.yaml --tests tests --repeat 1 --for 1h --only none

# A failure that needs its fault is not marked.
rm seedbed-known.yaml
cat >compose.yaml <<'END'
x-seedbed: {duration: 9 s, faults: {timed: [{at: 0 s, after: write *a, kind: kill, nodes: server, for: 1 s}]}}
services:
  server:
    image: none
    x-seedbed: {image: null}
    command: [sh, -c, '[ ! -e a ] || exit 3; sleep 2; echo >a; sleep 999']
END
sweep 1 compose.yaml
says_not 'without faults'
grep -q '"without_faults" : "pass"' out/compose/sweep/summary.json
# Its retest passes only if it still comes to the point of the fault.
retest() { "$seedbed" retest out/compose/sweep --repeat 1 --set "nodes.groups.0.command=sleep 2; echo >$1; sleep 999"; }
expect 0 retest a
expect 2 retest b
says 'no run came to a fault at'
