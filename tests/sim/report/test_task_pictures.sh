#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The scenario cluster tells the same story in every form of output.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires gnuplot protoc
PATH=$srcdir/tests/helpers/svg_only:$PATH
run=$folder/run

expect 0 "$seedbed" run "$scenarios/cluster.yaml" --out "$run" --trace text
says '5 nodes form a cluster'
says 'node 6 joins .* approved by an operator'
says 'node 2 went offline and has lost 2 running tasks'
says 'refuses 2 late results of node 4'
says '100 submitted, 100 completed; 100 results delivered'
says 'picture .* plot .*chart-tasks.png'
says_not 'suspect|succeeds'

expect 0 cat "$run/trace.txt"
says 'scheduler 7 > submit .* cpus 1, command: sh -c echo'
says 'scheduler 7 < reply .* ok, task 100$'
says 'executor 6 > finish .* task [0-9]+, token [0-9]+, n6.* exit 0'
says 'service.command: .* assign task 1, n'
says 'service.event: .* node 6 joins'
says_not 'noise|service\.(event|command).* bytes$'

# Each attempt has a bar on its node, from its first event to the next one.
sed -nE 's/^\[ *([0-9]+)\.([0-9]+).*service.event.* task ([0-9]+) (started|retry|ended).*attempt ([0-9]+), token [0-9]+, (n[0-9]).*/\1\2 \6:#\3:\5 \4/p' \
    "$run/trace.txt" | awk '$3 == "started" { if (!since[$2]) since[$2] = $1; next }
        !seen[$2]++ { print $2, since[$2], $1 }' | sort >"$folder/events"
awk -F '[,"]' '$1 == "lane" { node = substr($8, 1, 3) }
    sub(/ attempt /, "", $8) { print node $8, $2, $3 }' "$run/charts.csv" | sort >"$folder/bars"
[ "$(wc -l <"$folder/bars")" -gt 100 ] || fail "too few bars"
diff "$folder/events" "$folder/bars" || fail "the bars differ from the events"
expect 0 cat "$run/charts.csv"
says '^off,17000000000,23000000000,.*"crash n2"'
says '^disturbed,[0-9]+,11000000000,.*"n.: term'
says '^level,.*,100,,"100"'

expect 0 "$seedbed" plot "$run"
expect 0 "$seedbed" report "$run"
expect 0 "$seedbed" replay "$run" --trace perfetto
protoc --decode=perfetto.protos.Trace -I"$srcdir/tests/sim/trace" \
    perfetto.proto <"$run/trace.perfetto-trace" >"$folder/decoded"
expect 0 awk -f "$srcdir/tests/sim/trace/check_perfetto.awk" "$folder/decoded"
cat "$run/chart-tasks.svg" "$run/chart-load.svg" >"$folder/pictures"
for file in pictures decoded run/report.html; do
    for text in 'pause n4' 'waits for approval' 'n6: 4 CPUs' 'lost with its node' \
        'completed in a later attempt' 'late result refused' 'busy (%)' 'longest (ms)'; do
        grep -qF "$text" "$folder/$file" || fail "$file lacks '$text'"
    done
done

disable_tools gnuplot
expect 0 "$seedbed" run "$scenarios/jobs-trace.yaml" --out "$run"
expect 0 "$seedbed" report "$run"
grep -q '>120 min<' "$run/report.html" || fail "the axis is not in minutes"

# The picture of a sweep says why runs are missing. Runs fail unless node 1 leads.
cat >"$folder/one.yaml" <<'END'
duration: 9 s
nodes: {count: 3, program: cluster}
clients: [{program: cluster-steps, input: "submit a sleep 1\nawait a completed\ncrash leader\nstart 1"}]
END
expect 1 "$seedbed" sweep "$folder/one.yaml" --seeds 1..16 --jobs 1 --out "$folder/sweep"
enable_tools
expect 0 "$seedbed" plot "$folder/sweep"
expect 0 cat "$folder/sweep/cdf-steady_makespan_ns.svg"
says 'runs?; [0-9]+ more failed and stopped early'

# A large cluster has lanes for the nodes that matter, and sums up the others.
cat >"$folder/large.yaml" <<'END'
duration: 10 s
nodes:
  count: 36
  program: cluster
  config: {founders: "3", approval: auto, role-n4-n36: worker, cpus: "1", member_heartbeat: 1 s, offline_after: 3 s}
clients: [{program: cluster-tasks, start: 2 s, rate: 40/s}]
faults: {timed: [{at: 5 s, kind: kill, nodes: n33}]}
END
expect 0 "$seedbed" run "$folder/large.yaml" --out "$run"
expect 0 cat "$run/charts.csv"
says '^lane,.*"n33"'
says '^lane,.*"n33: 1 CPU"'
says 'The other 30 nodes: [1-9][0-9]+ attempts on 30 of them'
[ "$(grep -c '^lane,.*"n[0-9]*: 1 CPU"' "$run/charts.csv")" -eq 6 ] || fail "not 6 lanes of tasks"
for lane in worker 'busy CPUs'; do
    most=$(awk -F '[,"]' -v name="$lane" '$1 == "lane" { mine = $8 == name }
        mine && $1 == "level" && $8 + 0 > most { most = $8 + 0 } END { print most }' "$run/charts.csv")
    [ "$most" -eq 30 ] || fail "$lane: $most of the other 30 nodes"
done
expect 0 "$seedbed" plot "$run"
expect 0 "$seedbed" report "$run"
for file in roles.svg report.html; do
    expect 0 cat "$run/$file"
    says '>n33<'
    says '28 other'
    says_not '>n30</t(ext|span)>'
done
