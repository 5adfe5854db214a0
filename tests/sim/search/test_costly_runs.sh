#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# shrink and why count what runs of Linux programs cost, and spend the few that
# they can afford on the faults.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# Calls that copy one byte count as much as others, but take little time. The
# second node polls, so it has fewer events while it is down.
cat >s.yaml <<'YAML'
duration: 5 s
nodes:
  groups:
    - name: server
      count: 1
      command: |
        [ ! -e started ] || exit 3
        : >started; sync
        dd if=/dev/zero of=/dev/null bs=1 count=40000; sleep 99
    - {name: poller, count: 1, command: "while sleep 0.1; do :; done"}
faults:
  timed:
    - {at: 300 ms, kind: crash, nodes: poller, for: 2 s}
    - {at: 1 s, kind: disk-slow, nodes: server, amount: 1 ms, for: 10 ms}
    - {at: 2 s, kind: kill, nodes: server, for: 100 ms}
    - {at: 2050 ms, kind: reset, nodes: poller}
YAML
run 1 --quiet

# Six runs: the original, no fault, without the idle faults, the kill alone,
# the one that writes the folder, and the one for the log without faults.
# Three more tie the fault, and four find the times at which it does harm.
expect 0 "$seedbed" shrink run --jobs 1
says '^  faults +4 +1$'
says '^  at 2 s kill of server for 100 ms$'
says '^  13 runs in '
says '^  further attempts are not worth their cost'
expect 1 "$seedbed" replay run/shrunk
says '^the same: VIOLATED'
# More events are no reason to start anew.
expect 0 "$seedbed" shrink run --jobs 1 --json
json continued=true complete=true too_costly=true after.faults=1

if [ "${TEST_FULL:-}" = 1 ]; then
    expect 0 "$seedbed" why run --no-pictures --jobs 1
    says '^     3      100 %  ->    0 %      100 %  at 2 s kill'
    says '^  3 other faults: no clear difference'
    says '^     1 +not run +[2-5] of [2-5] +at 300 ms '
    says '^  4[0-9] runs in '
    says '^  the time ran out'
    # The budget holds if there are more faults than futures.
    for n in $(seq 10 69); do
        echo "    - {at: 1$n ms, kind: reset, nodes: poller}" >>s.yaml
    done
    run 1 --quiet
    expect 0 "$seedbed" why run --no-pictures --jobs 1
    says '^  [45][0-9] runs in '
    says_not 'No single fault'
    says ' 0 of 1 +at 2 s kill'
fi

# kills pauses needed: shrinks a plan for a server that needs so many kills to
# fail. The first two are arguments of seq, in tenths of a second.
long_plan() {
    cat >s.yaml <<YAML
duration: 20 s
nodes:
  count: 1
  command: |
    [ -e starts ] || dd if=/dev/zero of=/dev/null bs=1 count=40000
    echo >>starts; sleep 9; [ \$(wc -l <starts) -le $3 ] || exit 3; sleep 99
faults:
  timed:
YAML
    seq -f '    - {at: %g00 ms, kind: kill, nodes: n1, for: 1 ms}' $1 >>s.yaml
    seq -f '    - {at: %g50 ms, kind: pause, nodes: n1, for: 1 ms}' $2 >>s.yaml
    run 1 --quiet
    expect 0 "$seedbed" shrink run --jobs 1
    says "^  faults +[0-9]+ +$3\$"
}
long_plan '10 19 70' '10 69' 3
# Where no fault can go, the attempts do not grow with the plan.
long_plan '10 69' '70 75' 50
says '^  [0-9]{2} runs in '
says '^  Little was removed: 50 of 66 faults are left. Try a longer --for, '
says '^  further attempts are not worth their cost'

# A failure that needs no fault may still hide from every part of the plan.
cat >s.yaml <<'YAML'
duration: 20 s
nodes:
  count: 1
  command: |
    [ -e starts ] || dd if=/dev/zero of=/dev/null bs=1 count=40000 status=none
    echo >>starts; sleep 9; case $(wc -l <starts) in 1 | 13) exit 3 ;; esac; sleep 99
faults:
  timed:
YAML
seq -f '    - {at: %g00 ms, kind: kill, nodes: n1, for: 1 ms}' 10 21 >>s.yaml
run 1 --quiet
expect 0 "$seedbed" shrink run --jobs 1
says '^  faults +12 +0$'
says '^  4 runs in '

# A server that never starts again has no verdict, but it has a cause.
cat >s.yaml <<'YAML'
duration: 9 s
nodes: {count: 1, restart: 500 ms, command: "mkdir lock && sleep 99"}
faults:
  timed:
    - {at: 1 s, kind: pause, nodes: n1, for: 10 ms}
    - {at: 2 s, kind: kill, nodes: n1, for: 10 ms}
    - {at: 3 s, kind: pause, nodes: n1, for: 10 ms}
YAML
run 2 --quiet
expect 0 "$seedbed" shrink run --for 1h
says '^  now unknown at 9.000 s: node 1 has failed at every start'
says '^  faults +3 +1$'
says '^  at [0-9.]+ m?s kill of n1'
expect 2 "$seedbed" replay run/shrunk
expect 0 "$seedbed" why run -n 6 -k 1 --no-pictures
says '^     2      100 %  ->    0 % .* at 2 s kill'

# Each kill causes the failure by itself, so none is needed.
cat >s.yaml <<'YAML'
duration: 5 s
nodes:
  count: 2
  command: 'echo >>starts; sleep 2; [ $(wc -l <starts) = 1 ] || exit 3; sleep 9'
faults:
  timed:
    - {at: 100 ms, kind: pause, nodes: n1, for: 10 ms}
    - {at: 500 ms, kind: kill, nodes: n1, for: 10 ms}
    - {at: 500 ms, kind: kill, nodes: n2, for: 10 ms}
    - {at: 800 ms, kind: kill, nodes: n1, for: 10 ms}
YAML
run 1 --quiet
for budget in '' --for=1h; do
    expect 0 "$seedbed" why run -n 6 -k 1 --no-pictures $budget
    says "take each other's place"
    says '^     2      100 %  ->    0 %      100 %  at 500 ms kill'
    says '^  3 other faults: no clear difference'
done
expect 0 "$seedbed" why run -n 2 -k 1 --no-pictures --for 1h
says_not "take each other's place"
grep -A1 'shortest beginning' stdout | grep -q 'at 500 ms kill' || fail "$(cat stdout)"
run 1 --quiet --set 'nodes.command=sleep 2; exit 3'
expect 0 "$seedbed" why run -n 5 -k 1 --no-pictures --json
json faults_until_ns=0

# Four futures prove nothing among six faults, but they give a suspect.
run 1 --quiet --set nodes.count=1 --set "faults.timed=[$(
    seq -f '{at: %g00 ms, kind: pause, nodes: n1, for: 10 ms}, ' -s '' 1 5
){at: 800 ms, kind: kill, nodes: n1, for: 10 ms}]"
expect 0 "$seedbed" why run -n 4 -k 1 --no-pictures --for 1h
says 'likeliest cause, though not proven: at 800 ms kill'
says '^  4 of 4 futures fail with it, and 0 of 4 without it'

# A shrunk scenario passes with the fix, because its client can finish. One bug
# ends the run, and the other shows in the history.
cat >s.yaml <<'YAML'
duration: 30 s
nodes: {count: 1, command: sleep 99}
clients:
  - script: |
      local history = require "history"
      history.invoke("write", "x", "1"):ok()
      sleep "1 s"
      assert(config.bug ~= "assert")
      history.invoke("read", "x"):ok(config.bug == "history" and "2" or "1")
      sleep "20 s"
expect: {linearizable: true}
YAML
for bug in assert history; do
    run 1 --quiet --set clients.0.config.bug=$bug
    expect 0 "$seedbed" shrink run --jobs 1
    says '^  fails after .* [1-9]\.[0-9]+ s$'
    expect 0 "$seedbed" run run/shrunk/scenario.yaml --no-out --set clients.0.config.bug=none
done
nothing_left
