# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of why share. Makes the failed run `cut`.
. "${srcdir:-.}/tests/helpers/command.sh"
SEEDBED_PLOTS=$srcdir/plots
export SEEDBED_PLOTS

cd "$folder" || exit 1
disable_tools gnuplot addr2line

# One fault of four keeps the clients from getting anything done.
cat >cut.yaml <<'EOF'
duration: "4 s"
nodes: {count: 3}
network: {links: "delay 2ms 1ms loss 1%"}
clients:
  - {count: 3, rate: "20/s", keys: 8}
faults:
  timed:
    - {n: 1, at: "800 ms", kind: pause, nodes: n2, for: "100 ms"}
    - {n: 2, at: "1.5 s", kind: partition, groups: "[[n1], [n2], [n3]]"}
    - {n: 3, at: "2 s", kind: clock-step, nodes: n1, amount: "100 ms"}
    - {n: 4, at: "5 s", kind: kill, nodes: n3, for: "1 s"}
expect: {operations: 120}
EOF
expect 1 "$seedbed" run cut.yaml --seed 3 --out cut --quiet

# percent: makes the failed run `order`, whose seed is $seed. A draw with this
# probability sends a message that ends node 1.
order() {
    cat >order.yaml <<EOF
duration: "400 ms"
nodes:
  count: 2
  program: "$build/tests/helpers/unsteady.so"
  config: {mode: order, percent: $1}
EOF
    seed=1
    while "$seedbed" run order.yaml --seed $seed --out order --quiet 2>stderr; do
        seed=$((seed + 1))
        [ $seed -le 1000 ] || fail "order.yaml never fails"
    done
}
