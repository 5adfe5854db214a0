#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Faults that hit commands, aim at their leader, or are ordered by them.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# Node N leads from second N on, and never learns of the next one.
cat >s.yaml <<'YAML'
duration: 9 s
nodes:
  count: 3
  command: sleep $NODE; echo "leads in $((10 - NODE))"; sleep 100
  log: {leader: 'leads in (?<term>\d+)'}
faults:
  timed:
    - {at: 4 s, kind: crash, nodes: leader}
    - {at: 5 s, kind: kill, nodes: leader}
YAML
run 0
says 'crash.* n1$'
says 'kill.* n2$'
says 'elections   3, highest term 9'
run 0 --set nodes.log.leader=leads
says 'crash.* n3$'
says 'kill.* n2$'
run 1 --set 'nodes.command=echo leads in 1; sleep 9'
says '^  leader-per-term '

cat >s.yaml <<'YAML'
duration: 9 s
nodes:
  count: 1
  variables: {SIZE: 1}
  command: echo old $SIZE; sleep 100
  versions: {new: "echo new $SIZE; sleep 100"}
faults:
  timed:
    - {at: 1 s, kind: config, nodes: n1, config: {SIZE: 2}, for: 2 s}
    - {at: 2 s, kind: upgrade, nodes: n1, program: new, for: 2 s}
    - {at: 5 s, kind: stop, nodes: n1, for: 1 s}
    - {at: 7 s, kind: memory, nodes: n1, amount: 1 MiB}
YAML
run 2
says 'faults.timed.3 .memory at 7 s. made no difference: it has no effect on Linux programs'
run 0 --set 'expect.may_idle=[faults.timed.3]'
printed '^\[  2\..*\| new 2$'
printed '^\[  4\..*\| old 1$'
printed '^\[  6\..*\| old 1$'
says_not 'did not stop in time'
run 254 --set faults.timed.1.program=newer
complains "seedbed run: line 2 of the plan: program: found no such name in \
nodes.versions, expected one for nodes with a Linux program"

# A client begins again only if a fault has interrupted it.
cat >s.yaml <<'YAML'
duration: 12 s
nodes: {count: 1, command: sleep 100}
clients: [{command: echo begun; sleep 2; echo done}]
faults:
  timed:
    - {at: 1 s, kind: crash, nodes: clients, for: 1 s}
    - {at: 3 s, kind: stop, nodes: clients, for: 1 s}
    - {at: 7 s, kind: crash, nodes: clients, for: 1 s}
    - {at: 9 s, kind: stop, nodes: clients, for: 1 s}
YAML
run 0
printed_times 3 begun
printed_times 1 '\| done'
says_not 'did not stop in time'
# A stop hides no failure, and a client that obeys it has not finished.
stop='faults.timed=[{at: 1 s, kind: stop, nodes: clients, for: 100 s}]'
run 1 --set "$stop" --set "clients.0.command=trap '' TERM; sleep 1.5; exit 1"
run 2 --set "$stop" --set "clients.0.command=trap 'exit 0' TERM; sleep 5 & wait"

cat >s.yaml <<'YAML'
duration: 9 s
network: {links: delay 100ms}
nodes: {count: 1, command: echo up; sleep 100}
clients:
  - command: |
      sleep 1; seedbed-fault 'kind: kill, nodes: n1'; echo killed
      sleep 1; seedbed-fault heal
YAML
run 0
says '^ *1\.1.* kill.* n1'
printed '^\[  1\.1.*\| killed$'
printed '^\[  2\.2.*\| up$'
expect 0 "$seedbed" replay run
run 254 --set "clients.0.command=\"seedbed-fault 'kind: kil'\""
grep -q 'client 2: fault ordered at .*did you mean "kill"' stderr || fail "$(cat stderr)"
run 1 --set 'clients.0.command=seedbed-fault kill'
says 'seedbed-fault: expected heal, or a fault such as'

# A real server keeps its data through a power loss.
requires /usr/bin/redis-server /usr/bin/redis-cli
cat >s.yaml <<'YAML'
duration: 20 s
nodes:
  count: 1
  command: redis-server --protected-mode no --appendonly yes --appendfsync always
clients:
  - command: |
      sleep 1; redis-cli -h n1 set colour green
      sleep 9; test "$(redis-cli -h n1 get colour)" = green
faults:
  timed:
    - {at: 3 s, kind: crash, nodes: n1, for: 2 s}
YAML
run 0
sed -i 's/= green/= blue/' s.yaml
run 1
says '^  client-exit '

# A pause matters if a sleep would have ended.
cat >s.yaml <<'YAML'
duration: 9 s
nodes: {count: 1, command: sleep 2; sleep 99}
faults: {timed: [{at: 1 s, kind: pause, nodes: n1, for: 3 s}]}
YAML
run 0
says_not 'made no difference'
run 0 --set 'faults.timed.0.for=500 ms'
says 'made no difference'

# The story tells bytes from changes of folders, and names the files.
for seed in 1 2 3 4 5 6 7 8; do
    run 0 --set 'nodes.command=echo a >a; sync; mv a b; sleep 99' --set disk.model=strict \
        --set 'faults.timed=[{at: 1 s, kind: crash, nodes: n1}]' --seed $seed
    ! grep -q ' lost ' stdout || break
done
says 'lost 0 un-synced bytes and 0 files with its power, and 1 change of folders; this hit /home/node/b$'

# The patterns give neither a term nor an index, so no line shows one.
echo '{duration: 1 s, nodes: {count: 1, command: "echo leads; sleep 0.1; echo bad; sleep 9", log: {leader: leads, violation: bad}}}' >s.yaml
expect 1 "$seedbed" run s.yaml --out unnumbered
expect 1 "$seedbed" replay unnumbered
says 'incarnation 1, leader$'
says_not 'term 0|commit 0'
