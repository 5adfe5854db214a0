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
run 2 'sleep("5 s")' '--set=faults.timed=[{at: 1 ms, kind: crash, nodes: n1}]'
says 't.yaml:9; a fault is still in force; if it is the cause, let it end earlier'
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

# Clients by their numbers, also without a name.
run 1 'sleep("1 s") assert(me.incarnation == 1)' \
    '--set=faults.timed=[{at: 500 ms, kind: kill, nodes: c4, for: 1 ms}]'
expect 1 "$seedbed" replay out
says '^the same: '
expect 0 "$seedbed" shrink out --jobs 1
run 0 '' '--set=clients.0={script: "fault{kind = \"pause\", nodes = me.id, duration = \"1 s\"} sleep(9) assert(now() > 9e8)"}'
run 254 'sleep(1)' '--set=faults.timed=[{at: 1 s, kind: kill, nodes: c3}]'
grep -q 'found "c3", expected a client c4..c4' stderr || fail "$(cat stderr)"
run 254 'sleep(1)' --set clients.0.on=c4

# A load that the end of the run cuts off shows the operations that hang.
run 1 'load{rate = "100/s", mix = {a = function() receive() end}}' \
    --set 'expect.criteria=[load_a_p50_ns <= 500 ms]'
says 'load_a_timeout [0-9]{2,3}$'
run 0 'load{users = 9, rate = "100/s", mix = {a = function() sleep("20 ms") end}}' \
    --set 'expect.criteria=[load_a_max_ns <= 20 ms, load_a_timeout <= 0]'
run 2 'load{duration = "3 s", think = "1 s", mix = {a = now}}'

# So does one that is killed, paused, cancelled or ended by end_when.
hangs='function() if now() < 1e8 then sleep("1 ms") else receive() end end'
closed="load{users = 3, grace = \"500 ms\", mix = {a = $hangs}}"
longest='--set=expect.criteria=[load_a_max_ns <= 500 ms]'
run 1 "$closed" "$longest" "$(hit '1 s' kill)"
says 'load_a_timeout 3$'
run 1 "$closed" '--set=expect.criteria=[load_a_max_ns <= 9 s]' "$(hit '1 s' kill)"
says 'too many operations were not served'
run 0 "$closed" '--set=expect.criteria=[load_a_p50_ns <= 9 s]' "$(hit '1 s' kill)"
run 1 "$closed" "$longest" "$(hit '1 s' pause)"
run 1 "$closed" "$longest" --set clients.0.on=n1 \
    '--set=faults.timed=[{at: 1 s, kind: crash, nodes: n1}]'
run 0 "$closed" "$longest" "$(hit '500 ms' kill)"
run 1 "local all = $closed sleep('1 s') cancel(all)" "$longest"
run 0 "local all = $closed sleep('500 ms') cancel(all)" "$longest"
ends='--set=end_when=[done >= 1]'
run 1 "$closed sleep('1 s') count('done') background(function() while true do sleep('1 ms') end end)" \
    "$longest" "$ends"
says 'end_when is met'
run 2 "count('done')" '--set=end_when=[dome >= 1]'
says 'end_when names dome'
# Operations that wait for a user are not known then.
median='--set=expect.criteria=[load_a_p50_ns <= 100 ms]'
run 2 "load{rate = '300/s', mix = {a = $hangs}}" "$median" "$(hit '1 s' kill)"
says 'load_a_p50_ns <= 100 ms: not judged, the load was cut off'
says 'load_a_p50_ns at least '
says 'load_cut_late 0'
says 'load_cut_ns [89][0-9.]+ ms'
run 0 "load{rate = '300/s', mix = {a = $hangs}}" "$median" "$(hit '150 ms' kill)"
run 0 'load{think = "1 ms", mix = {a = function() return now() < 1e8 end}}' \
    '--set=expect.criteria=[served-load_a_max_ns <= 500 ms, load_a_timeout <= 0]' "$(hit '1 s' kill)"

# Metrics in the summary.
run 0 'count("b", 2) metric("a_ns", 1500000)'
says '^  metrics +a_ns 1.500 ms, b 2$'
run 0 'for i = 1, 128 do count("a_rather_long_name_" .. i) end'
says 'and [0-9]+ more in run.json$'
