#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Faults that a program orders, with the client of orderer.c.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
cd "$folder"

# Writes s.yaml, with the orders from stdin and further lines from arguments.
scenario() {
    cat >s.yaml <<END
duration: 4 s
nodes: {count: 3, program: raft-kv, companion: $build/tests/sim/engine/orderer.so}
clients:
  - {rate: 30/s}
  - {program: orderer, input_file: orders}
END
    printf '%s\n' "$@" >>s.yaml
    cat >orders
}

has() {
    grep -qE -- "$2" "$1" || fail "$1 lacks '$2': $(cat "$1")"
}

scenario 'network: {links: delay 5ms}' <<'END'
1000 1 {"kind":"partition","groups":[["leader"],"rest"],"place":"t.lua:4"}
1500 1
1600 2 {kind: link, nodes: all, to: all, netem: delay 1ms, for: 200000000}
1700 3 {kind: kill, nodes: one, for: 1 s}
1800 3
2000 2
2100 4 {kind: config, nodes: all, config: {heartbeat: 20 ms}, for: 1 s}
2200 5 {kind: clock-step, nodes: n1, amount: -1 s}
2300 5
3200 6 {kind: heal-core}
3300 7 {kind: heal-core}
END
expect 0 "$seedbed" run s.yaml --out all
says 'fault 1001: partition n. \| n. n.'
has all/plan.yaml 'n: 1001, at: "1.005.*for: "500 ms", ordered: "t.lua:4"'
has all/plan.yaml 'n: 1002, .*for: "200 ms", ordered: "client 5, line 3"'
expect 0 "$seedbed" run s.yaml --out named --set clients.1.name=boss
has named/plan.yaml 'ordered: "client 5 \(boss:1\), line 3"'
has all/plan.yaml 'n: 1003, .*for: "100 ms"'
has all/faults.csv partition
has all/output.txt 'obeyed 9'
[ "$(grep -c 'fault 1003 (kill) ends' all/story.txt)" = 1 ] || fail "two ends"
expect 0 "$seedbed" verify s.yaml
expect 0 "$seedbed" replay all
expect 0 "$seedbed" run s.yaml --plan all/plan.yaml --out again
cmp all/plan.yaml again/plan.yaml
cmp all/digest.ckpt again/digest.ckpt

# The program goes on after an ignored order, and the others keep their numbers.
sed '/n: 1001/s/}$/, ignored: true}/' all/plan.yaml >plan.yaml
expect 0 "$seedbed" run s.yaml --plan plan.yaml --out ignored
says_not 'fault 1001'
has ignored/story.txt 'fault 1003: kill'
has ignored/plan.yaml 'n: 1001, .*ignored: true'
has ignored/output.txt 'obeyed 9'

# Every kind that can be ordered, in all isolations.
"$seedbed" list faults | sed -n '/kind: request-/d; s/.*{at: "5 s", \(kind: .*\)/10 1 {\1/p' |
    scenario 'faults: {beyond_budget: true}' 'expect: {safety: false}'
[ "$(wc -l <orders)" -ge 29 ] || fail "no examples: $(cat orders)"
expect 0 "$seedbed" verify s.yaml

refused() {
    echo "100 1 $1" | scenario
    expect 254 "$seedbed" run s.yaml --out refused
    complains "seedbed run: client 5, line 1: fault ordered at 0.100 s: $2"
    [ ! -e refused ] || fail "a folder is left"
}
refused '{kind: krash}' 'kind: found "krash", expected a fault kind: did you mean "crash"?'
refused '{kind: kill}' 'found no key "nodes", expected one: kill needs it'
refused '{kind: kill, nodes: n1, at: 1 s}' \
    'at: found a key that an order does not have, expected none'
refused '[]' 'found a list, expected a fault such as {kind: crash, nodes: one}'
refused '{kind: disk-wipe, nodes: all}' "the orders destroy the data of more than \
a minority of the nodes, which no correct system survives; --beyond-budget allows more"
echo '100 1 {kind: config, nodes: n1, config: {nonsense: 1}}' | scenario
expect 254 "$seedbed" run s.yaml --no-out
has stderr 'line 1: .*config: .*nonsense'

# Planned faults give way to orders.
scenario 'faults:' '  budget: quorum' '  timed:' \
    '    - {at: 500 ms, kind: pause, nodes: n1, for: 2 s}' \
    '    - {at: 1200 ms, kind: kill, nodes: n3, for: 1 s}' \
    '    - {at: 3 s, kind: disk-wipe, nodes: n3}' <<'END'
1000 1 {kind: crash, nodes: n2, for: 500 ms}
2000 2 {kind: disk-wipe, nodes: n1}
END
expect 0 "$seedbed" run s.yaml --out budget \
    --set 'expect.may_idle=[faults.timed.1, faults.timed.2, faults.ordered]'
has budget/story.txt '1\.00.* fault 1 \(pause\) ends'
has budget/story.txt 'fault 2: kill of nobody'
has budget/story.txt 'fault 3: disk-wipe of nobody'

# The core is healed after the orders of a script. Dead nodes notice no partition.
cat >script.yaml <<'END'
duration: 4 s
nodes: {count: 3, program: raft-kv}
clients:
  - {rate: 30/s}
  - script: |
      sleep("1 s")
      fault{kind = "partition", groups = {{"leader"}, "rest"}}
      fault{kind = "kill", nodes = "all"}
      sleep("1 s")
expect: {liveness: {within: 1500 ms, core: all}, may_idle: [faults.ordered]}
END
expect 0 "$seedbed" run script.yaml --out script
has script/story.txt 'fault 1001: partition n. \| n. n.'
has script/story.txt 'fault 1002: kill n1 n2 n3'
has script/story.txt '2\.499 .*heal-core'

# shrink and why find the one order that matters.
scenario 'expect: {criteria: [crashes <= 0]}' <<'END'
500 1 {kind: pause, nodes: n1, for: 100 ms}
700 2 {kind: kill, nodes: n2}
800 2
900 3 {kind: clog, nodes: n3, for: 100 ms}
END
expect 1 "$seedbed" run s.yaml --set duration='1 s' --out failed
expect 0 "$seedbed" why failed --jobs 1 --futures 8
says '1002 .* 100 % .*kill of n2.*ordered by client 5, line 2'
expect 0 "$seedbed" shrink failed --jobs 1
says 'kill of n. for 100 ms \(ordered by'
says_not 'pause of'
[ "$(grep -c 'ignored: true' failed/shrunk/plan.yaml)" = 2 ] ||
    fail "$(cat failed/shrunk/plan.yaml)"
expect 1 "$seedbed" replay failed/shrunk
says "the same: VIOLATED"
