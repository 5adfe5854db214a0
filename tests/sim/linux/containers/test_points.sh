#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Faults that wait for a printed line or a system call of a Linux program.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# A start prints what the last one has left. Its calls are 1 us apart.
cat >s.yaml <<'END'
duration: 4 s
network: {links: delay 5ms}
nodes:
  count: 3
  texts:
    steps.sh: |
      [ ! -e a ] || { echo "left:" ?; exec sleep 9; }
      sleep 1.$1
      : >a; echo "step 17 is done"; : >b; echo x >c || echo "no c"; : >d
      : 2>/dev/null >/dev/udp/127.0.0.1/7000; : >e; mv e f; : >g
      echo "ended in second $SECONDS"; exec sleep 9
  command: bash steps.sh $NODE
END

# exit code, the keys of a fault, options: runs s.yaml with that fault.
fault() {
    echo "- {at: 500 ms, $2}" >plan.yaml
    code=$1
    shift 2
    run "$code" --plan plan.yaml "$@"
}

fault 0 'kind: kill, nodes: n1, after: "rename f", for: 1 s'
grep -q "after 'rename f'" run/*.csv || fail "the report would not show the point"

while IFS='|' read -r point left; do
    fault 0 "kind: kill, nodes: all, for: 1 ms, $point"
    printed_times 1 'left:'
    printed "node 1 .*left: $left\$"
done <<'END'
after: print step * is|a
before: open b|a
before: open ./b|a
after: write c|a b c
after: connect 7000|a b c d
before: rename e|a b c d e
after: rename */f|a b c d f
END
grep -q 'kill n1 after "rename \*/f"' run/story.txt || fail "$(cat run/story.txt)"
expect 0 "$seedbed" replay run
says '^the same'

fault 0 'kind: kill, nodes: [n1, n3], by: n2, after: open b, for: 1 ms'
printed 'node 1 .*left: a b c d f g$'
printed_times 1 'left:'
fault 0 'kind: kill, nodes: all, after: open b, for: 1 ms' --set 'faults.stop=1 s'
printed_times 0 'left:'
fault 2 'kind: kill, nodes: all, after: open nothing'
says 'faults.plan.1 .* never struck, because no node got to "open nothing"'

# A sweep proves nothing if one of its points never comes.
set -- "$seedbed" sweep s.yaml --repeat 2 --jobs 1 --no-out --plan plan.yaml
echo '- {at: 500 ms, kind: kill, nodes: all, after: open b}' >plan.yaml
expect 0 "$@"
echo '- {at: 500 ms, kind: kill, nodes: all, after: open nothing}' >>plan.yaml
expect 2 "$@"
says 'in every run, faults.plan.2 .* no node got to "open nothing"'
sed -i '2s/.*/- {at: 9 s, kind: crash, nodes: all, after: open b}/' plan.yaml
expect 2 "$@"
says 'faults.plan.2 \(crash at 9 s\) never began'
# A plan can have more points than a result has rows.
for stars in $(seq 52); do
    echo "- {at: 500 ms, kind: pause, nodes: n1, for: 1 us, after: 'open b$(printf "%${stars}s" | tr ' ' '*')'}"
done >plan.yaml
expect 0 "$@"
echo '- {at: 500 ms, kind: kill, nodes: all, after: open nothing}' >>plan.yaml
expect 2 "$@"
says 'in every run, faults.plan.53 .* never struck'

fault 0 'kind: call-error, nodes: n2, before: write c, error: ENOSPC'
printed 'node 2 .*No space left'
printed_times 1 'no c'
fault 0 'kind: call-slow, nodes: n2, before: write c, for: 2 s'
printed 'node 2 .*ended in second 3'
printed_times 2 'ended in second 1'

# Two nodes reach the point within one window, and only the first is hit. The
# budget then keeps a later line from taking a second node.
cat >>s.yaml <<'END'
  log: {violation: "left: a b$"}
faults:
  budget: quorum
  timed:
    - {at: 200 ms, kind: pause, nodes: n3, for: 10 ms}
    - {at: 500 ms, kind: kill, nodes: all, after: open b, for: 1 s}
    - {at: 1900 ms, kind: kill, nodes: all, for: 1 ms}
END
sed -i 's/steps.sh $NODE/steps.sh 0/' s.yaml
run 1
grep -q 'kill of nobody' run/story.txt || fail "$(cat run/story.txt)"
expect 0 "$seedbed" verify s.yaml
expect 0 "$seedbed" shrink run --jobs 1
says 'after "open b" by any node: kill of that node'

while IFS='|' read -r keys message; do
    fault 254 "nodes: n1, $keys"
    grep -q "$message" stderr || fail "$(cat stderr)"
done <<'END'
kind: kill, after: fsync a|expected print and a text
kind: kill, before: print a|only come after a line
kind: kill, after: send http|a port from 1 to 65535
kind: kill, after: sync .|a path without . and ..
kind: kill, by: n2|found by without before or after
kind: call-error, after: sync a|found no key "before"
kind: call-error, before: sync a, error: EOI|a name such as EIO
END
