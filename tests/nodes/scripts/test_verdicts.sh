#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What a run says about scripts that faults hit or that order faults, and about
# the groups of their hosts.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
cd "$folder"

# status, a line of Lua for client 4, then options. The script is at line 9.
run() {
    cat >t.yaml <<END
duration: 2 s
nodes:
  groups:
    - {name: head, count: 1, script: receive()}
    - {name: store, count: 2, script: receive()}
clients:
  - name: tester
    script: |
      $2
END
    wanted=$1
    shift 2
    expect "$wanted" "$seedbed" run t.yaml --out out "$@"
}

# at, kind, further keys: an option for a fault of the client.
hit() {
    echo "--set=faults.timed=[{at: $1, kind: $2, nodes: tester${3:-}}]"
}

# A client that does not finish, and one that finishes after a restart.
run 2 'sleep("1 s")' "$(hit '500 ms' kill)"
says 'client 4 \(tester:1\) has not finished: the client crashed or was killed at t.yaml:9;'
run 2 'sleep("1 s")' "$(hit '500 ms' pause)"
says 'the client was paused at t.yaml:9;'
run 2 'halt()'
says 'the client halted at t.yaml:9;'
run 2 'sleep("5 s")' "$(hit '500 ms' pause ', for: 1 ms')"
says 'it waits at t.yaml:9; raise the duration'
run 2 'assert(false)' "$(hit '0 s' crash)"
says 'it has not begun'
run 2 'assert(false)' --set 'clients.tester.start=3 s'
says 'it has not begun'
run 0 'if me.incarnation == 1 then sleep("1 s") end' "$(hit '500 ms' kill ', for: 1 ms')"
says '^  scripts +1 finished$'
says_not 'no invariant was judged'
run 0 'assert(now() >= duration("1 s"))' --set 'clients.tester.start=1 s' \
    "$(hit '500 ms' kill ', for: 1 ms')"
run 2 'sleep(1)' --set expect.safety=true
says 'only an observer'

# Orders that hit no node.
run 2 'fault{kind = "crash", nodes = "leader"}'
says 't.yaml:9: the ordered crash hit no node; wait until there is a leader'
run 2 'fault{kind = "partition", nodes = "all"}'
says 'the ordered partition hit no node; check its keys'
run 0 'for _, whom in ipairs{"leader", "one"} do fault{kind = "kill", nodes = whom} end'

# Ids as selectors, and the names of groups.
run 1 'fault{kind = "partition", groups = {{1, 3}, {2, me.id}}} fault{kind = "crash", nodes = groups.store} assert(false)' \
    --trace text
says 'fault 1001: partition n1 \(head\) n3 \(store:2\) \| n2 \(store:1\) c4 \(tester\)$'
says 'fault 1002: crash n2 n3 \(store\)$'
says 'script-error at .*, client 4 \(tester:1\): '
grep -qF 'crash #1002: n2 n3 (store)' out/trace.txt || fail "no names in the trace"
grep -qF '>head:1</text>' out/report.html || fail "no names in the timeline"
run 1 'sleep("1 s") assert(me.incarnation == 1)' \
    '--set=faults.timed=[{at: 500 ms, kind: kill, nodes: clients, for: 1 ms}]'
expect 0 "$seedbed" shrink out --jobs 1
says '^    in this run: kill c[0-9] \(tester\)$'

# A load that the end of the run cuts off shows the operations that hang.
run 1 'load{rate = "100/s", mix = {a = function() receive() end}}' \
    --set 'expect.criteria=[load_a_p50_ns <= 500 ms]'
says 'load_a_timeout [0-9]{2,3}$'
run 0 'load{users = 9, rate = "100/s", mix = {a = function() sleep("20 ms") end}}' \
    --set 'expect.criteria=[load_a_max_ns <= 20 ms, load_a_timeout <= 0]'
run 2 'load{duration = "3 s", think = "1 s", mix = {a = now}}'

# Metrics in the summary.
run 0 'count("b", 2) metric("a_ns", 1500000)'
says '^  metrics +a_ns 1.500 ms, b 2$'
run 0 'for i = 1, 128 do count("a_rather_long_name_" .. i) end'
says 'and [0-9]+ more in run.json$'
