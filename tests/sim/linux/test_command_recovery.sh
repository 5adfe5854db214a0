#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The keys log.applied, after_faults and restart.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

cat >s.yaml <<'END'
duration: 20 s
nodes:
  groups:
    - name: db
      count: 2
      command: '[ -e old ] || { eval "$SAY"; : >old; }; exec sleep 99'
      variables: {SAY: echo at 1 a; echo at 2 b}
      log: {applied: 'at (?<index>\d+) (?<hash>\w+)'}
    - {name: other, count: 1, command: sleep 99}
faults: {timed: [{at: 1 s, kind: kill, nodes: n2, for: 1 s}]}
expect: {caught_up_within: 5 s}
END
say=nodes.groups.db.variables.SAY
run 0
run 1 --set "$say=echo at 1 a; echo at 2 b\$NODE"
says 'replicas-agree'
says 'index 2: "b2", but node 1 had "b1"'
run 1 --set "$say=printf 'at 1 %099d\n' \$NODE"
says '"\.\.\.0*2", but node 1 had "\.\.\.0*1"'
run 1 --set "$say=echo at 1 a; echo at \$NODE a"
says 'has applied 1, but 2 was committed'
run 2 --set "$say=echo at \$NODE a" --set expect=null
says 'no two nodes stated a hash'
run 2 --set "$say=echo 1 a" --set expect=null
says 'no line matches nodes.groups.0.log.applied'
run 0 --set "$say=echo at 1 aa; [ \$NODE = 1 ] || printf 'at 1 a'"
run 2 --set "$say=echo at 0 a" --set expect=null
run 2 --set "$say=echo at 1 a; echo at 99999999999999999999 \$NODE"
says 'no decimal number'
run 2 --set "$say=echo at 1 a; touch old" --set 'nodes.groups.db.command=test -e old && exit; eval "$SAY"; sleep 99'
says 'node 2 has ended by itself'
run 0 --set 'faults.timed=[{at: 1 s, kind: stop, nodes: n2}]'
run 254 --set 'nodes.groups.db.log.applied=at (\d+)'
run 254 --set 'nodes.groups.db.log.applied=at (?<index>\d+) (?<hsah>\w+)'

cat >s.yaml <<'END'
duration: 30 s
nodes: {count: 1, command: sleep 1; echo up; exec sleep 99, log: {ready: up}}
clients:
  - name: first
    command: sleep 3; printf '1..2\nok 1\nnot ok 2 - b\n# connection refused\n'; exit 1
  - {after_faults: 5 s, after: {first: exited}, command: echo command}
  - {after_faults: 7 s, script: print "script"}
faults: {start: ready, stop: 4 s, random: [{kind: pause, every: 1 s, regular: true}]}
END
run 0
printed '^\[ *10\.0.*command'
printed '^\[ *12\.0.*script'
grep -q 'at: "*3 s"*, kind: pause.*for: "*1 s' run/plan.yaml || fail "$(cat run/plan.yaml)"
run 1 --set "clients.1.command=printf '1..1\nnot ok 1 - c\n# connection refused\n'"
says 'client 3: c: connection refused'
run 1 --set "clients.1.command=printf '1..1\nnot ok 1 - c\n# connection refused\n'" \
    --set 'faults.timed=[{at: 1 s, kind: link, nodes: all, to: all, netem: delay 2ms}]'
run 1 --set 'clients.1.command=sleep 99'
says 'after-faults'
run 1 --set 'clients.2.script=sleep "99 s"'
says 'after-faults'
run 2 --set 'clients.2.script=sleep "99 s"' --set duration=15s
run 2 --set duration=11s
run 254 --set faults.stop=never

echo '{duration: 5 s, nodes: {count: 1, command: sleep 100}, clients: [{command: "true"}]}' >s.yaml
# exit code, command, options
node() {
    code=$1 text=$2
    shift 2
    run "$code" --set "nodes.command='$text'" "$@"
}
# With restart, a server must work in the end. Its error is shown in any case.
again=nodes.restart=100ms
touch server.sh
node 2 'sh server.sh || exit 2' --set $again
says 'names server.sh, .* key share'
node 1 'sh server.sh || exit 2' --set $again --set 'clients.0.command=sleep 1; false'
says 'names server.sh, .* key share'
node 2 'sleep 2; exit 3' --set $again
node 2 'echo up; exit 3' --set $again --set nodes.log.ready=up
node 0 'echo up; sleep 2; exit 3' --set $again --set nodes.log.ready=up
node 2 'echo up; sleep 1.2; exit 3' --set $again --set nodes.log.ready=up
node 2 'mkdir first && sleep 0.5; sleep 1.1; exit 3' --set $again \
    --set 'faults.random=[{kind: pause, every: 300 ms, for: 10 ms}]'
node 2 'mkdir lock && echo up; sleep 9' --set nodes.log.ready=^up \
    --set 'faults.timed=[{at: 1 s, kind: kill, nodes: n1, for: 1 s}]'
says 'node 1 has not become ready since'
node 0 'printf x >>tries; grep xxx tries && sleep 9' --set $again
node 2 'mkdir lock && sleep 9' --set $again \
    --set 'faults.timed=[{at: 2 s, kind: kill, nodes: n1, for: 1 s}]'
says 'every start since 3\.'
