#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `sweep --guided` and faults.guided.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
cd "$folder"

# The finished plan repeats the run. The order of lines matters for settings,
# links and heal-core. A script orders a fault, too.
cat >s.yaml <<'END'
duration: 4 s
nodes: {count: 3, program: raft-kv}
network: {links: delay 5ms reorder 1%}
clients:
  - {rate: 30/s}
  - script: |
      sleep("700 ms")
      fault{kind = "slow", nodes = "n1", amount = "1 ms", ["for"] = "5 s"}
    background: true
faults:
  start: 500 ms
  stop: 2 s
  budget: quorum
  timed: [{n: 480, at: 2 s, kind: heal-core, nodes: all}]
  random:
    - {kind: crash, every: 300 ms, nodes: one, for: 50..200 ms}
    - {kind: pause, every: 300 ms, nodes: n2, for: 50..200 ms}
    - {kind: link, every: 300 ms, nodes: one, netem: delay 2ms, for: 1 s}
    - {kind: link, every: 300 ms, nodes: one, netem: delay 9ms, for: 1 s}
    - {kind: config, every: 1 s, config: {heartbeat: 20 ms}, for: 1 s}
    - {kind: config, every: 1 s, config: {heartbeat: 30 ms}, for: 1 s}
END
for seed in 1 2 3 4 5; do
    expect 0 "$seedbed" run s.yaml --set faults.guided=true --seed $seed --out run
    expect 0 "$seedbed" replay run
    says '^the same'
    # Times, nodes, durations and the budget are those of the scenario, except
    # that a node may start again at once.
    tr -d '",' <run/plan.yaml | awk '
        function ms(i) { return $i * ($(i + 1) == "s" ? 1000 : $(i + 1) == "us" ? 0.001 : 1) }
        $8 == "crash" || $8 == "pause" {
            count++
            bad += ms(5) < 500 || ms(5) > 2000 || ms(12) > 200
            bad += ms(12) < 50 && !($8 == "crash" && $12 $13 == "100us")
            bad += ($8 == "pause" && $10 != "n2") || (ms(5) < end && $10 != node)
            node = $10
            if (ms(5) + ms(12) > end) end = ms(5) + ms(12)
        }
        END { exit bad || count < 5 }' || fail "wrong plan: $(cat run/plan.yaml)"
    cat run/plan.yaml >>plans
done
grep -q 'crash.*"100 us"' plans || fail "no write was interrupted"
expect 0 "$seedbed" verify s.yaml --set faults.guided=true

# Shards and a resumed sweep have the runs of a whole one.
set -- "$seedbed" sweep s.yaml --guided --jobs 1 --seeds 1..6
expect 0 "$@" --out whole --csv whole.csv
expect 0 "$@" --out a --shard 1/2
expect 0 "$@" --out b --shard 2/2
expect 0 "$seedbed" merge merged a b --csv merged.csv
expect 254 "$seedbed" sweep s.yaml --seeds 1..6 --out a --resume
grep -qF "(--guided)" stderr || fail "$(cat stderr)"
expect 0 "$@" --out a --resume --csv resumed.csv
for csv in merged.csv resumed.csv; do
    [ "$(cut -d, -f4-6 $csv)" = "$(cut -d, -f4-6 whole.csv)" ] || fail "$csv differs"
done

# Some seeds stay blind, and only these judge bounds on metrics.
expect 0 "$seedbed" sweep s.yaml --jobs 1 --seeds 1..6 --no-out --csv blind.csv
same=$(cut -d, -f4-6 blind.csv whole.csv | sort | uniq -d | grep -c pass)
[ "$same" -lt 6 ] || fail "no seed is guided"
expect 1 "$@" --no-out --set 'expect.criteria=[elections >= 1000]'
says "$same violated"
says "elections >= 1000 <- not judged in $((6 - same)) of 6"
expect 254 "$seedbed" run "$scenarios/raft-chaos.yaml" --set faults.guided=true --set 'expect.criteria=[nonsense >= 1]'
expect 1 "$@" --no-out --set 'expect.criteria=[elections <= 0]'
says '6 violated'

expect 254 "$@" --plan run/plan.yaml
complains 'seedbed sweep: --guided and --plan: expected one of them'
for entry in 'kind: crash' 'kind: clock-step, amount: 1 s' 'kind: disk-full, for: 1 s'; do
    expect 254 "$@" --set faults.budget=none --set "faults.random=[{every: 1 s, $entry}]"
    grep -q 'no faults to aim' stderr || fail "$entry: $(cat stderr)"
done

expect 254 "$@" --set faults.guided=false
complains 'seedbed sweep: --guided and --set faults.guided: expected one of them'
set -- "$@" --no-out --dry-run --set 'faults.random=[{kind: kill, every: 1 s, for: 1 ms}]'
expect 254 "$@" --vary faults.random.0.every=100h,200h
expect 0 "$@" --vary faults.random.0.every=100h,1s

for verb in run verify mutate; do
    expect 254 "$seedbed" $verb "$scenarios/raft-steady.yaml" --guided
done

# Correct code passes, also if faults may begin with the run.
expect 0 "$seedbed" sweep "$scenarios/raft-single.yaml" --guided --repeat 10 --jobs 1 --no-out

# This program fails if it is stopped in one millisecond of ten seconds.
cat >gap.yaml <<'END'
duration: 10 s
nodes:
  count: 1
  script: |
    for round = 1, 700 do
      sleep(math.max(round * duration("10 ms") - now(), 1))
      if round == 500 then
        local before = now()
        fact("moving", {})
        sleep("1 ms")
        assert(now() - before < 5000000, "too late")
      end
    end
faults:
  start: 100 ms
  random: [{kind: pause, every: 1 s, for: 10 ms}]
END
set -- "$seedbed" sweep gap.yaml --jobs 1 --repeat 20
expect 0 "$@" --no-out
expect 1 "$@" --guided --out gap
seed=$(sed -n 's/.*first seed \([0-9]*\).*/\1/p' stdout)
expect 1 "$seedbed" run gap.yaml --guided --seed "$seed" --no-out
expect 2 "$seedbed" mutate gap.yaml --guided --seed "$seed" --repeat 1 --for 1h
grep -q 'must pass without a mutation' stderr || fail "$(cat stderr)"
# If the moment moves, the old plan misses it.
sed 's/round == 500/round == 555/' gap.yaml >moved.yaml
expect 1 "$seedbed" retest gap --program-of moved.yaml --repeat 60 --out again
expect 1 "$seedbed" replay again/1-*
failure=$(dirname "$(find gap -name plan.yaml | head -1)")
expect 1 "$seedbed" replay "$failure"
says '^the same'
expect 0 "$seedbed" shrink "$failure" --jobs 1
says 'faults +[0-9]+ +1$'

# Only a copy of the one message that is 100 ms late fails this program.
cat >late.yaml <<'END'
duration: 10 s
nodes:
  count: 2
  script: |
    if me.id == 1 then
      sleep("5 s")
      fact("voting", {})
      sleep("1 ms")
      send(2, {})
    else
      receive()
      local first = now()
      receive()
      assert(now() - first < duration("100 ms"), "a late copy")
    end
network: {links: delay 1ms reorder 1% duplicate 1%}
faults:
  start: 100 ms
  random: [{kind: partition, every: 2 s, nodes: one, for: 0.1..1 s}]
END
set -- "$seedbed" sweep late.yaml --jobs 1 --repeat 20 --no-out
expect 0 "$@"
expect 1 "$@" --guided
says 'a late copy'
# A network that keeps the order of packets, or copies none, stays so.
expect 0 "$@" --guided --set 'network.links=delay 1ms duplicate 1%'
expect 0 "$@" --guided --set 'network.links=delay 1ms reorder 1%'

# The broker skips a damaged record, and a restart finds an intact older copy.
# Delivering that copy late is not an order violation.
# The seed needs two producers.
grep -v 'program: producer.*1400 ms' "$scenarios/broker-rot.yaml" >broker-rot.yaml
expect 0 "$seedbed" run broker-rot.yaml --set faults.guided=true --seed 70509 \
    --set 'faults.timed=[]' --set nodes.config.dedup_window=10min --out rot
expect 0 "$seedbed" replay rot --print-trace
sed -n 's/.*deliver to client 4 .* offset \([0-9]*\).*/\1/p' stdout |
    awk '$1 == 60 { late = high > 60; exit } { high = $1 > high ? $1 : high }
        END { exit !late }' || fail "no late copy"

# A topic that cannot spill removes acknowledged messages. A late consumer misses them.
expect 0 "$seedbed" run "$scenarios/broker-full.yaml" --seed 107279 --out full
expect 0 "$seedbed" replay full --print-trace
says 'position to client 4 .*spill, done below 16, missed 16'
