#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# shrink removes clients and clock errors, tries other seeds, and confirms its
# result in the isolation of the original.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot addr2line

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

# The faults that are over can go only all at once, as in a rare failure.
cat >force.yaml <<'END'
duration: 4 s
nodes:
  count: 1
  config: {early: 0, brief: 0, late: 0}
  script: |
    local seen = 0
    sleep "100 ms"
    local early = config.early
    while config.late == 0 and now() < 3.5e9 do sleep "100 ms"; seen = seen + config.brief end
    assert(early + config.late < 2 or seen % 20 > 0)
clients: []
faults:
  timed:
    - {at: 50 ms, kind: config, nodes: one, config: {early: 1}, for: 5 s}
    - {at: 3050 ms, kind: config, nodes: n1, config: {late: 1}, for: 5 s}
END
seq -f '    - {at: %g70 ms, kind: config, nodes: n1, config: {brief: 1}, for: 60 ms}' 1 20 >>force.yaml
expect 1 "$seedbed" run force.yaml --out force --quiet
expect 0 "$seedbed" shrink force
says '^  faults +22 +2$'
says '^  To make it fail: at [^;]* new settings for n1 \(early=1\)'

# No pause can go unless the others get longer.
cat >sum.yaml <<'END'
duration: 9 s
nodes:
  count: 1
  script: |
    for tick = 1, 60 do sleep "100 ms"; assert(now() < tick * 1e8 + 2.1e9) end
clients: []
faults:
  timed:
END
seq -f '    - {at: %g099 ms, kind: pause, nodes: n1, for: 400 ms}' 1 6 >>sum.yaml
expect 1 "$seedbed" run sum.yaml --out sum --quiet
expect 0 "$seedbed" shrink sum
says '^  faults +6 +[123]$'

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

nothing_left
