#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Groups of nodes with different programs, from the scenario to the shrunk run.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
mkdir mine
cp "$build/tests/nodes/echo.so" "$build/tests/nodes/echo" \
    "$build/tests/sim/scenario/roll_call.so" mine

# FILE PATTERN
has() {
    grep -qE -- "$2" "$1" || fail "$1 lacks '$2': $(head -40 "$1")"
}

# Raft counts only the cluster: two of three suffice while those outside are
# down for good, and the budget lets that happen.
cat >raft.yaml <<END
duration: 3 s
nodes:
  config: {heartbeat: 20 ms}
  regions: [none]
  groups:
    - {name: slow, count: 2, disk: {sync: 5 ms}, regions: [eu-west-1]}
    - {name: fast, count: 1, isolation: process, config: {heartbeat: 30 ms}}
    - {name: log, count: 3, program: echo, outside: true}
clients: [{name: writers, count: 2, rate: 20/s, region: none}]
faults:
  budget: quorum
  stop: 1 s
  timed: [{at: 500 ms, kind: crash, nodes: slow:2}]
  random: [{kind: kill, every: 600 ms, regular: true, nodes: log}]
expect: {liveness: {within: 1500 ms}, operations: 40, caught_up_within: 1 s}
END
expect 0 "$seedbed" run raft.yaml --seed 1 --out raft --trace text \
    --trace shiviz --trace perfetto --capture pcapng --set 'faults.timed.0.for=200 ms'
says 'groups: slow n1..n2, fast n3, log n4..n6 \(outside\), writers c7..c8'
says 'fault [0-9]: kill n4 n5 n6'
says 'heal-core( n[123]( \([a-z:0-9]+\))?){2}$'
has raft/trace.txt '\] raft 3 \(fast:1\) '
has raft/trace.txt '\] client 8 \(writers:2\) '
has raft/trace.shiviz '^n4-log '
has raft/capture.pcapng 'n3-fast'
grep -qa 'crash n2 (slow:2)' raft/*perfetto* || fail "Perfetto lacks the group"
expect 0 "$seedbed" report raft
has raft/report.html 'class="group"[^>]*>fast<'
[ "$(grep -c 'class="group"[^>]*>slow<' raft/report.html)" -eq 1 ] ||
    fail "the diagram does not name a group once"
has raft/groups.csv '^6,log,3$'
expect 0 "$seedbed" replay raft --until '2 s'
says 'node 4 +down .*\(log:1\)'
says 'fault #[0-9]+  kill n4 n5 n6 \(log\)'
expect 0 "$seedbed" run raft/scenario.yaml --seed 1 --out again --trace binary
cmp raft/scenario.yaml again/scenario.yaml || fail "the resolved text changes"
expect 0 "$seedbed" run raft/scenario.yaml --seed 1 --out other --trace binary \
    --set nodes.groups.slow.config.heartbeat='31 ms'
expect 1 "$seedbed" bisect again other
says '\((slow|fast):[12]\) '
expect 0 "$seedbed" run raft/scenario.yaml --seed 1 --out other --trace binary \
    --set nodes.groups.slow.disk.sync='1 us'
expect 1 "$seedbed" bisect again other
says 'next in A: (node|client) [0-9] \([a-z]+:[0-9]\) at '
expect 0 "$seedbed" verify raft.yaml --seed 2 --workers 2
expect 0 "$seedbed" sweep raft.yaml --seeds 1..1 --out sweep \
    --vary nodes.groups.0.count=2,4 --vary clients.writers.rate=20/s,30/s
expect 0 "$seedbed" report sweep
has sweep/report.html '\(group slow\)</th>'
if available gnuplot; then
    expect 0 "$seedbed" plot raft
    has raft/roles.svg 'n6 \(log:3\)'
fi

# Charts name the groups in their headings.
cat >swim.yaml <<END
duration: 2 s
nodes:
  program: swim
  clock: {offset: 5 ms}
  groups: [{name: east, count: 2}, {name: west, count: 1}]
faults: {timed: [{at: 1 s, kind: pause, nodes: east:2, for: 100 ms}]}
END
expect 0 "$seedbed" run swim.yaml --out swim
has swim/charts.csv 'About n2 \(east:2\)'
expect 0 "$seedbed" report swim
has swim/report.html '>n2 \(east:2\) really is<'
has swim/report.html '<dt>n3 \(west:1\)</dt>'
! grep -q 'chart" .* data-left="104"' swim/report.html || fail "the margin is narrow"

# Three programs, two companions, and one group in processes.
cat >own.yaml <<END
duration: 2 s
nodes:
  config: {a: 1, b: 2}
  groups:
    - {name: ring, count: 2, program: mine/echo.so}
    - {count: 1, program: mine/echo, companion: mine/echo.so, isolation: process}
    - {name: steady, count: 2, program: mine/roll_call.so, outside: true}
    - {name: fragile, count: 3, program: mine/roll_call.so, config: {b: 3},
       outside: true, clock: {offset: 5 ms}}
clients: [{name: guests, program: echo}]
expect: {criteria: ["echo_answers >= 10", "present >= 5"], may_idle: [nodes]}
END
for isolation in inline process; do
    expect 0 "$seedbed" run own.yaml --seed 1 --isolation $isolation --out own
    table='ring=1\+2 =3\+1 steady=4\+2o fragile=6\+3o guests=9\+1c'
    has own/output.txt "5 \(steady:2\).* cluster 3, a=1;b=2; $table"
    has own/output.txt "6 \(fragile:1\).* cluster 3, a=1;b=3; $table"
done
expect 254 env ROLL_CALL_METRIC=echo_answers "$seedbed" run own.yaml
complains "seedbed run: own.yaml:7:41: nodes.groups.2.program: found metric \
'echo_answers' in the companions 'echo' and 'roll-call', expected it in one"

# The folder of a failure works elsewhere, without the programs.
expect 1 "$seedbed" run own.yaml --seed 1 --out failed --set 'faults.timed=[
    {at: 300 ms, kind: pause, nodes: ring:one, for: 50 ms},
    {at: 400 ms, kind: kill, nodes: n8, for: 50 ms}]'
mv mine gone
mv failed moved
expect 1 "$seedbed" replay moved
says ' at [0-9.]+ s, node 8 \(fragile:3\): '
has stderr 'stored program moved/program-4/roll_call.so'
has stderr 'stored companion moved/companion-2/echo.so'
expect 254 "$seedbed" replay moved --program raft.yaml
complains "seedbed replay: --program: found 'raft.yaml', expected the file name \
of one group's program, because the groups run different programs"
expect 1 "$seedbed" replay moved --program gone/roll_call.so --json
says '"same" : true'
has moved/report.html 'class="message">node 8 \(fragile:3\): '
has moved/report.html '#2 kill n8 \(fragile:3\)'
expect 0 "$seedbed" why moved --futures 8 --points 1 --no-pictures
says 'kill of n8 .*; here: kill n8 \(fragile:3\)$'
expect 0 "$seedbed" shrink moved
says '^    fragile +3 +1$'
says '^    steady +[1-9] +0$'
says '^    in this run: kill n[0-9] \(fragile\)$'
has moved/shrunk/scenario.yaml 'name: "fragile", count: 1,'
! grep -q steady moved/shrunk/scenario.yaml || fail "a needless group stays"
expect 1 "$seedbed" replay moved/shrunk

# SET|MESSAGE
while IFS='|' read -r set message; do
    expect 254 "$seedbed" run raft.yaml --no-out --set "$set"
    has stderr "$message"
    [ "$(wc -l <stderr)" -eq 1 ] || fail "several lines: $(cat stderr)"
done <<'END'
nodes.count=3|nodes.count: found it beside nodes.groups
nodes.groups=[]|nodes.groups: found 0 groups, expected 1 to 32
nodes.groups.3={name: x}|nodes.groups.3: found no key "count"
nodes.groups.3={count: 1}|nodes.groups.3: found a group of the cluster after
nodes.groups.slow.outside=true|groups.0.outside: found it in the first group
nodes.groups.log.count=15998|groups.2.count: .* at most 16000 nodes in all groups
nodes.groups.log.name=slow|groups.2.name: .* a name that no other group has
clients.writers.name=log|clients.0.name: .* a name that no other group has
nodes.groups.log.name=leader|groups.2.name: .* has a meaning of its own
nodes.groups.log.name=a.b|groups.2.name: .* expected up to 24 of a-z
nodes.groups.lag.count=1|expected an index 0..3 or one of slow, fast, log$
nodes.groups.log.memroy=1|groups.2.memroy: .* did you mean "memory"
nodes.groups.log.disk.sync=x|groups.2.disk.sync: found "x"
nodes.groups.log.isolation=x|groups.2.isolation: .* expected inline or process
nodes.groups.log.program=swim|groups.2.program: found swim in a group outside
nodes.groups.log.program=""|groups.2.program: .* a program's name or path
nodes.groups.fast.config.x=1|groups.1.config.x: .*unknown key
nodes={inbox: 5, groups: [{count: 1, inbox: 6}]}|nodes.inbox: found a default that every
nodes={config: {heartbeat: 9 ms}, groups: [{count: 1, config: {heartbeat: 8 ms}}]}|such as nodes.groups.0.config.heartbeat
faults.timed.0.nodes=slow:3|expected 1..2, one, minority or majority after "slow:"
faults.timed.0.nodes=slo|found "slo", expected slow, fast, log, writers, all,
faults.timed.0.nodes=random:4|expected random:1 to random:3
faults.random.0.nodes=slow|expected at most a minority
expect.liveness.core=[fast, log]|expected at least a majority
expect.liveness.core=slo|expect.liveness.core: found "slo"
END
