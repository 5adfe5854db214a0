#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# shrink: the same failure from less, whatever the number of jobs. What is left
# is a run folder.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot addr2line

# Eight faults, of which one keeps the clients from getting anything done.
cat >cut.yaml <<'EOF'
duration: "1500 ms"
nodes: {count: 5, service_time: "10 us", clock: {offset: "50 ms"}}
network: {links: "delay 2ms 1ms loss 1% duplicate 1%"}
clients:
  - {count: 3, rate: "20/s", keys: 8}
faults:
  timed:
    - {n: 1, at: "200 ms", kind: pause, nodes: n2, for: "25 ms"}
    - {n: 2, at: "300 ms", kind: link, nodes: one, to: all, netem: "loss 20%", for: "250 ms"}
    - {n: 3, at: "400 ms", kind: disk-slow, nodes: n1, amount: "3 ms", for: "500 ms"}
    - {n: 4, at: "500 ms", kind: clock-step, nodes: n1, amount: "100 ms"}
    - {n: 5, at: "550 ms", kind: partition, groups: "[[n1, n2], [n3, n4], [n5]]"}
    - {n: 6, at: "750 ms", kind: crash, nodes: n1, for: "75 ms"}
    - {n: 7, at: "900 ms", kind: slow, nodes: n4, amount: "1 ms", for: "250 ms"}
    - {n: 8, at: "1 s", kind: kill, nodes: n5, for: "250 ms"}
expect: {operations: 60}
EOF
expect 1 "$seedbed" run cut.yaml --seed 3 --out cut --quiet
expect 0 "$seedbed" shrink cut --jobs 1
says '^cut, seed 3: operations: # operations|^cut, seed 3: operations: '
says '^  faults  +8 +1$'
says '^  nodes  +5 +5$'
grep -q ' runs: 1 of 8 faults' stderr || fail "no progress in a file"
says '^  at [0-9.]+ m?s the network is cut: '
# Another seed may give a smaller run.
seed=$(sed -n 's/^  seed \([0-9]*\) gives a smaller run than seed 3$/\1/p' stdout)
seed=${seed:-3}
says '^  replay +[^ ]*seedbed replay cut/shrunk$'
expect 1 "$seedbed" replay cut/shrunk
says '^the same: VIOLATED'
[ "$(grep -c kind: cut/shrunk/plan.yaml)" -eq 1 ] || fail "not one line is left"
grep -q 'kind: partition,' cut/shrunk/plan.yaml || fail "another line is left"
# Its scenario says all of it: the plan is in there.
expect 1 "$seedbed" run cut/shrunk/scenario.yaml --seed "$seed" --out alone --quiet
[ "$(grep '"digest"' alone/run.json)" = "$(grep '"digest"' \
    cut/shrunk/run.json)" ] || fail "the scenario alone is another run"
# What is left is needed: an empty plan passes.
echo '[]' >none.yaml
expect 0 "$seedbed" run cut/shrunk/scenario.yaml --plan none.yaml --seed "$seed" \
    --no-out --quiet

# Jobs change nothing but the time. And the search begins anew, because the run
# that it finds in its folder does not fail in this way.
cp -r cut/shrunk other
sed -i 's/kind: partition, .*/kind: pause, nodes: n1, for: "1 ms"}/' other/plan.yaml
expect 0 "$seedbed" shrink cut --jobs 3 --out other --json
json folder='"cut"' scenario='"cut"' seed="\"$seed\"" before.faults=8 after.faults=1 \
    complete=true too_costly=false continued=false out='"other"' digest check='"operations"'
for file in scenario.yaml plan.yaml digest.ckpt; do
    cmp -s cut/shrunk/$file other/$file || fail "other jobs, another $file"
done

# A search that is stopped continues from the earlier result, and leaves nothing
# larger in its place.
cp -r cut/shrunk smallest
expect 0 briefly "$seedbed" shrink cut --json
json continued=true after.faults=1
for file in scenario.yaml plan.yaml; do
    cmp -s smallest/$file cut/shrunk/$file || fail "continued: another $file"
done
# Nor one that is stopped before it could look at that result.
expect 255 "$seedbed" shrink cut --for 1ns
cmp -s smallest/plan.yaml cut/shrunk/plan.yaml || fail "stopped: another plan"

# The same run again is no reason to lose it.
expect 1 "$seedbed" run cut.yaml --seed 3 --out cut
grep -q "^seedbed run: the earlier folder is kept as .*/cut.~1~\$" \
    stderr || fail "does not say where it went: $(cat stderr)"
[ -f cut.~1~/shrunk/run.json ] || fail "what was shrunk is lost"
rm -r cut
mv cut.~1~ cut

# A shrunk run can be shrunk: nothing more to take.
expect 0 "$seedbed" shrink cut/shrunk --out again --json
json before.faults=1 after.faults=1

# events before and after, of the last --json.
events() {
    sed -n 's/^ *"events" : \([0-9]*\),*$/\1/p' stdout
}

# Without losses more would happen, and that is no smaller run.
cat >losses.yaml <<'EOF'
duration: "1 s"
nodes: {count: 3}
network: {links: "delay 2ms loss 30%"}
clients:
  - {count: 2, rate: "50/s"}
expect: {operations: 1000000}
EOF
expect 1 "$seedbed" run losses.yaml --out losses --quiet
expect 0 "$seedbed" shrink losses --json
events | { read -r before && read -r after && [ "$after" -le "$before" ]; } ||
    fail "larger than before: $(events)"

# The result passes once the bug is gone: it expects nothing that needs the
# whole run.
cat >demands.yaml <<EOF
duration: "1 s"
nodes:
  count: 4
  program: "$build/tests/helpers/unsteady.so"
  config: {mode: assert}
clients:
  - {count: 2, rate: "20/s"}
  - {count: 1, program: echo, rate: "20/s"}
faults:
  timed:
    - {at: "1 ms", kind: pause, nodes: n1, for: "2 ms"}
    - {at: "2 ms", kind: slow, nodes: n3, amount: "10 us", for: "1 ms"}
expect:
  safety: true
  linearizable: true
  elections: "1.."
  operations: 10
  caught_up_within: "500 ms"
  answer_within: "500 ms"
  liveness: {within: "500 ms", core: [n2, n3, n4]}
  criteria: [converged]
EOF
expect 1 "$seedbed" run demands.yaml --out demands --quiet
expect 0 "$seedbed" shrink demands --quiet
[ ! -s stdout ] || fail "--quiet says something"
expect 0 "$seedbed" run demands/shrunk/scenario.yaml --no-out \
    --set nodes.program=raft-kv --set 'nodes.config={}'
# Of several criteria, the one that failed stays.
expect 1 "$seedbed" run losses.yaml --out criteria --quiet --set \
    'expect={criteria: [leader within 1 s of crash, operations >= 9999]}'
expect 0 "$seedbed" shrink criteria --quiet
expect 1 "$seedbed" run criteria/shrunk/scenario.yaml --no-out
says 'NO operations >= 9999'
says_not 'of crash'

# Not what it was: one line, exit 1, no folder.
cp -r cut edited
rm -r edited/shrunk
sed -i 's/"check" : "operations"/"check" : "one-vote"/' edited/run.json
expect 1 "$seedbed" shrink edited
complains "seedbed shrink: edited: the run does not fail as before, so it cannot be shrunk; perhaps a node reads memory that it has not initialised: \`$seedbed verify edited/scenario.yaml --seed 3 --plan edited/plan.yaml\` would show it"
[ ! -e edited/shrunk ] || fail "a folder of what did not fail"
echo '# edited' >>edited/plan.yaml
expect 1 "$seedbed" shrink edited
complains "seedbed shrink: edited: the run does not fail as before, so it cannot be shrunk; see \`$seedbed replay edited\`"

# The program that failed is not there any more.
cp -r cut gone
sed -i 's/^\( *program: \).*/\1.\/gone.so/' gone/scenario.yaml
sed -i 's/"program_hash" : ""/"program_hash" : "0123456789abcdef"/' gone/run.json
expect 254 "$seedbed" shrink gone
complains "seedbed shrink: gone: cannot load its program ./gone.so: no such file"

# The user's mistakes.
expect 0 "$seedbed" run "$scenarios/echo-ring.yaml" --out fine --quiet
expect 254 "$seedbed" shrink fine
complains 'seedbed shrink: fine: found a run with verdict pass, expected verdict violated or unknown'
expect 254 "$seedbed" shrink nowhere
complains 'seedbed shrink: nowhere: found no folder, expected a run folder'
expect 254 "$seedbed" shrink cut --jobs 0
complains "seedbed shrink: --jobs: found '0', expected 1 to 1024"
expect 254 "$seedbed" shrink cut --out ./cut
complains "seedbed shrink: --out: found './cut', expected another folder than the one to shrink"
expect 254 "$seedbed" shrink cut --for soon
complains "seedbed shrink: --for: found 'soon', expected a time such as \"30 s\""
expect 254 "$seedbed" shrink
expect 0 "$seedbed" shrink --help
says '^  seedbed shrink out/lease/2$'
mkdir full
echo x >full/mine
expect 255 "$seedbed" shrink losses --out full
[ "$(wc -l <stderr)" -eq 1 ] || fail "not one line: $(cat stderr)"
[ -f full/mine ] || fail "a folder that is no run's was replaced"

# A bound on the whole run was chosen for these clients, so all of them stay.
cat >few.yaml <<'END'
duration: 2 s
nodes: {count: 3, program: raft-kv}
clients: [{count: 3, rate: 20/s}]
faults: {timed: [{at: 500 ms, kind: crash, nodes: all}]}
expect: {operations: 60}
END
expect 1 "$seedbed" run few.yaml --out few
expect 0 "$seedbed" shrink few --jobs 1 --json
json after.clients=3

# Each fault alone misses the bound, but only one has the cause of the original.
expect 1 "$seedbed" run few.yaml --out two --set 'faults.timed=[
  {at: 500 ms, kind: pause, nodes: all}, {at: 600 ms, kind: crash, nodes: all}]'
says '^  cause .* is paused'
expect 0 "$seedbed" shrink two --jobs 1
says '^  To make it fail: at [^;]* pause[^;]*\([1-6] of [3-6] other times also fail\); cause of the stall: .* is paused'

nothing_left
exit 0
