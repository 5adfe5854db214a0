#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs that are interrupted, cost too much, or meet a change of this machine.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# A storm ends at the same event in every run. A long run is no storm.
cat >s.yaml <<'YAML'
duration: 1 h
extra_steps: 1000
nodes:
  count: 2
  maelstrom: |
    read -r _; echo retrying >&2
    while echo "{\"src\":\"n$((NODE % 2))\",\"dest\":\"n$((NODE - 1))\",\"body\":{\"type\":\"x\"}}"
    do read -r _; done
clients: [{script: require "maelstrom"}]
YAML
run 2
says 'far above the usual cost at 0\..* node 1 took 50 % mostly for messages of node 2.*extra_steps$'
printed retrying
expect 2 "$seedbed" replay run
expect 2 "$seedbed" sweep s.yaml --seeds 1..2 --out sweep
says 'is in sweep/storm$'
[ "$(grep '"digest"' run/run.json)" = "$(grep '"digest"' sweep/storm/run.json)" ] ||
    fail "the sweep has ended the storm elsewhere"
expect 2 "$seedbed" merge merged sweep
says 'is in merged/storm$'
echo '{extra_steps: 1000, nodes: {count: 1, script: while true do sleep("1 ms") end}}' >s.yaml
run 0
run 2 --set 'nodes.script=while true do sleep("1 us") end'
says 'far above the usual cost .* node 1 took 100 %;'

# The guard of the machine's memory ends a run at different events, and that is not
# the program's fault.
compile "$srcdir/tests/sim/linux/crashes/hog.c" hog
echo '{duration: 9000 s, nodes: {count: 1, command: ./hog w200 p99999 & while sleep 0.001; do :; done}}' >s.yaml
expect 2 prlimit --rss=100000000 "$seedbed" sweep s.yaml --no-out --seeds 1..1
says 'more memory than'
nothing_left

# timeout passes a signal to the whole group, as a terminal does.
cat >s.yaml <<'YAML'
duration: 1000 d
nodes: {count: 1, command: "echo up; while sleep 1; do :; done"}
YAML
for scenario in "$scenarios/raft-partition.yaml" s.yaml; do
    rm stderr
    timeout 600 "$seedbed" run "$scenario" --set 'duration=1000 d' --verbose \
        --isolation process --out run >stdout 2>stderr &
    wait_until sh -c 'grep -qs leader stderr || test -e run.[!~]*/output.txt*'
    kill -INT $!
    code=0
    wait $! || code=$?
    [ $code = 2 ] || fail "interrupted: exit code $code: $(cat stdout stderr)"
    says '^  interrupted at [0-9.]+ s of 86400000.000 s virtual'
    expect 2 "$seedbed" replay run
    says '^the same: UNKNOWN'
done
says 'node 1 took 100 %'
printed up
grep -q 'far above' run.~1~/run.json || fail "the interrupt has replaced a whole run"

# A terminal shows progress, until Ctrl-C.
if script -qec true /dev/null </dev/null; then
    rm stdout
    # shellcheck disable=SC2094
    { wait_until grep -qs 'running at .* node 1' stdout && printf '\003'; } |
        timeout 600 script -qec "exec '$seedbed' run s.yaml --no-out" /dev/null >stdout || true
    says 'running at .*UNKNOWN'
else
    skip_part "cannot open a terminal"
fi

# A file of the system changes all the time. The client reads it until it does.
mkdir private private/editions
echo 100000 >private/edition
unshare -rm mount --bind private /usr/src || skip "cannot make a mount namespace"
cat >s.yaml <<'YAML'
duration: 1 h
nodes: {count: 1, command: "true"}
clients:
  - command: |
      read -r old </usr/src/edition
      while read -r new </usr/src/edition; [ "$new" = "$old" ]; do sleep 0.1; done
      echo "$old $new"; exit $STATUS
YAML
(
    edition=100000
    while echo $((edition += 1)) 1<>private/edition; do
        : >private/editions/$edition
        sleep 0.02
    done
) 2>/dev/null &
trap 'kill $!; wait; rm -rf "$folder"' EXIT

# exit code, arguments of seedbed
names_file() {
    code=$1
    shift
    expect "$code" unshare -rm sh -c 'mount --bind private /usr/src && exec "$@"' - "$seedbed" "$@"
    says "/usr/src/$changing changed"
    says_not 'not deterministic|rubbish'
}
changing=edition
names_file 1 run s.yaml --out run --set clients.0.variables.STATUS=1
names_file 0 run s.yaml --out run
names_file 1 replay run
names_file 1 verify s.yaml --isolation process
names_file 2 sweep s.yaml --seeds 1..1 --out changed
# The repetition for the run folder fails in another way.
sed -i 's/echo "$old $new"/& | tr 0-9 g-p/' s.yaml
names_file 2 sweep s.yaml --seeds 1..1 --out failed --set clients.0.variables.STATUS=1

# A folder changes. The client opens nothing in it, and waits for a missing name.
cat >s.yaml <<'YAML'
duration: 1 h
nodes: {count: 1, command: "true"}
clients:
  - command: |
      next=100001
      while [ -e /usr/src/editions/$next ]; do next=$((next + 1)); done
      until [ -e /usr/src/editions/$next ]; do sleep 0.1; done
YAML
changing=editions
names_file 2 sweep s.yaml --seeds 1..1 --out grown
