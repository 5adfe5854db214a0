#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# shrink: the same failure from less, whatever the number of jobs, in the
# original's isolation; what is left is a run folder, whole or not there.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot addr2line

# The command: keeps its exit code, stdout and stderr.
expect_any() {
    code=0
    "$@" >"$folder/stdout" 2>"$folder/stderr" </dev/null || code=$?
}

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
# larger in its place. On a slow machine it needs more time to write anything.
cp -r cut/shrunk smallest
code=255
for limit in 1 4 16 64; do
    [ "$code" -ne 255 ] || expect_any "$seedbed" shrink cut --for "$limit s" --json
done
[ "$code" -eq 0 ] || fail "continued: exit code $code: $(cat "$folder/stderr")"
json continued=true after.faults=1
for file in scenario.yaml plan.yaml; do
    cmp -s smallest/$file cut/shrunk/$file || fail "continued: another $file"
done
# Nor one that is stopped before it could look at that result.
expect 255 "$seedbed" shrink cut --for "1 ms"
cmp -s smallest/plan.yaml cut/shrunk/plan.yaml || fail "stopped: another plan"

# The same run again is no reason to lose it.
expect 1 "$seedbed" run cut.yaml --seed 3 --out cut
grep -q "^seedbed run: the earlier folder also held other files, so it is kept as .*/cut.~1~\$" \
    stderr || fail "does not say where it went: $(cat stderr)"
[ -f cut.~1~/shrunk/run.json ] || fail "what was shrunk is lost"
rm -r cut
mv cut.~1~ cut

# A shrunk run can be shrunk: nothing more to take.
expect 0 "$seedbed" shrink cut/shrunk --out again --json
json before.faults=1 after.faults=1

# A node that dies takes the engine along; nodes in processes of their own.
cat >assert.yaml <<EOF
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
EOF
for isolation in inline process; do
    expect 1 "$seedbed" run assert.yaml --out died --isolation $isolation --quiet
    expect 0 "$seedbed" shrink died --json
    json check='"crash"' before.faults=2 after.faults=0 before.nodes=4 \
        before.clients=3 after.clients=0
    grep -q "\"isolation\" : \"$isolation\"" died/shrunk/run.json ||
        fail "not confirmed in isolation $isolation"
    expect 1 "$seedbed" replay died/shrunk
    says '^the same: VIOLATED'
done

# events before and after, of the last --json.
events() {
    sed -n 's/^ *"events" : \([0-9]*\),*$/\1/p' stdout
}

# Of the clocks, which are wrong on every node, one matters: that of node 2.
cat >clocks.yaml <<EOF
duration: "1 s"
nodes:
  count: 4
  program: "$build/tests/helpers/unsteady.so"
  config: {mode: ahead}
  clock: {offset: "100 ms", drift: "200 ppm"}
EOF
expect 1 "$seedbed" run clocks.yaml --out clocks --quiet
expect 0 "$seedbed" shrink clocks
says '^  clock errors +8 +1$'
says '^  at 0 ns n2: the wall clock jumps by [0-9.]+ ms$'

# It fails late. With other seeds it fails sooner.
cat >late.yaml <<EOF
duration: "60 s"
nodes:
  count: 2
  program: "$build/tests/helpers/unsteady.so"
  config: {mode: seldom}
EOF
expect 1 "$seedbed" run late.yaml --seed 2 --out late --quiet
expect 0 "$seedbed" shrink late --json
events | { read -r before && read -r after && [ "$before" -gt 1000 ] &&
    [ "$after" -lt $((before / 4)) ]; } || fail "still long: $(events)"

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

# But a run without the fault is smaller, even if more happens in it.
cat >paused.yaml <<EOF
duration: "1 s"
nodes:
  count: 2
  program: "$build/tests/helpers/unsteady.so"
  config: {mode: assert}
faults:
  timed:
    - {at: "1 ms", kind: pause, nodes: n1, for: "500 ms"}
EOF
if [ "${TEST_FULL:-}" = 1 ]; then # the search needs 400 runs
    expect 1 "$seedbed" run paused.yaml --out paused --quiet
    expect 0 "$seedbed" shrink paused --json
    json before.faults=1 after.faults=0
fi

# The result passes once the bug is gone: it expects nothing that needs the
# whole run.
cat assert.yaml - >demands.yaml <<'EOF'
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

# In a build with planted bugs, one is still on in what is left.
if "$seedbed" bugs | grep -q '^Compiled in'; then
    expect 1 "$seedbed" run "$srcdir/tests/seeds/chaos-1.yaml" --seed 1 \
        --bug raft-vote-not-durable --out bug --quiet
    expect 0 "$seedbed" shrink bug --json
    json after.faults=0
    expect 1 "$seedbed" replay bug/shrunk
    says '^the same: VIOLATED'
    # One that is known when the run is over only: its end stays where it is.
    expect 1 "$seedbed" run "$srcdir/tests/seeds/chaos-1.yaml" --seed 4 \
        --bug kv-unknown-is-no --out late --quiet
    expect 0 "$seedbed" shrink late --json
    json check='"linearizability"' after.faults=1
fi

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

# A failure that depends on the contents of fresh memory, which
# AddressSanitizer chooses itself. The command that is named shows it.
if ! grep -q '^#define SEEDBED_SANITIZE 1' "$build/config.h"; then
    cat >fresh.yaml <<EOF
duration: "100 ms"
nodes:
  count: 3
  program: "$build/tests/helpers/unsteady.so"
  config: {mode: fresh}
EOF
    expect 1 env GLIBC_TUNABLES=glibc.malloc.perturb=165 MALLOC_PERTURB_=165 \
        "$seedbed" run fresh.yaml --out fresh --quiet
    for verb in shrink why; do
        expect 1 "$seedbed" $verb fresh
        [ "$(wc -l <stderr)" -eq 1 ] || fail "not one line: $(cat stderr)"
        command=$(sed -n 's/.*not initialised: `\(.*\)` would show it$/\1/p' \
            stderr)
        [ -n "$command" ] || fail "$verb names no command: $(cat stderr)"
        expect 1 sh -c "$command"
        says '^[AB]: .*malloc fill 165,'
    done
fi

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
says '^  seedbed shrink out/compose/7$'
mkdir full
echo x >full/mine
expect 255 "$seedbed" shrink losses --out full
[ "$(wc -l <stderr)" -eq 1 ] || fail "not one line: $(cat stderr)"
[ -f full/mine ] || fail "a folder that is no run's was replaced"

# Stopped: what there is by then, whole; killed: whole or nothing.
# This failure needs dozens of faults, so a whole search takes hundreds of runs.
cat >long.yaml <<'EOF'
duration: "20 s"
nodes: {count: 5}
clients:
  - {count: 3, rate: "20/s"}
faults:
  random:
    - {kind: crash, every: "300 ms", nodes: leader, for: "100 ms"}
expect: {linearizable: false, elections: 0..25}
EOF
expect 1 "$seedbed" run long.yaml --out long --quiet
for signal in INT KILL; do
    # On a slow machine it has not seen the failure after a second: nothing to
    # keep yet.
    for delay in 1 4 16 64; do
        rm -rf long/shrunk
        "$seedbed" shrink long --jobs 1 --json >said 2>complaint &
        process=$!
        wait_until handles_interrupt $process
        sleep $delay
        kill -$signal $process
        code=0
        wait $process || code=$?
        [ "$code" -eq 255 ] || break
    done
    if [ $signal = INT ]; then
        [ "$code" -eq 0 ] || fail "interrupted: exit code $code"
        "$build/tests/helpers/check_json" complete=false before.faults <said ||
            fail "interrupted: $(cat said)"
        expect 1 "$seedbed" replay long/shrunk
        says '^the same: VIOLATED'
    else
        [ ! -e long/shrunk ] || expect 1 "$seedbed" replay long/shrunk --quiet
    fi
    leftover=$(find . -name '*partial*')
    [ -z "$leftover" ] || fail "left over: $leftover"
done

# The time includes the first run.
expect 0 briefly "$seedbed" shrink long --jobs 1 --json
json complete=false
rm -rf long/shrunk
cp -r long first
sed -i 's/^duration: .*/duration: "5000000 s"/; s/every: "300 ms"/every: "1 h"/' \
    first/scenario.yaml
expect 255 timeout -s KILL 300 "$seedbed" shrink first --for '1 s'
grep -q '^seedbed shrink: first: .* (try a longer --for)$' stderr ||
    fail "not said: $(cat stderr)"
[ ! -e first/shrunk ] || fail "a folder of what was not repeated"

# It does not include the last runs. With nodes in processes they take longer
# than the first one, which is inline, and than the whole limit.
cp -r long last
sed -i 's/"isolation" : "inline"/"isolation" : "process"/' last/run.json
for limit in 20 40 80 160 320 640 1300 2500 5000 10000 20000 40000 300000; do
    expect_any "$seedbed" shrink last --for ${limit}ms --jobs 1 --json
    grep -q 'before the run had failed once' stderr || break
done
[ "$code" -eq 0 ] || fail "the last run is cut off: $(cat stderr)"
json complete=false
[ -f last/shrunk/run.json ] || fail "--for: no folder"
nothing_left
exit 0
