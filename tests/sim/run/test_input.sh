#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The keys clients[].input and input_file, with the client of timetable.c.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot

cd "$folder"
mkdir in
cat >in/none.yaml <<EOF
duration: 2 s
nodes: {count: 3, program: echo, companion: $build/tests/sim/run/timetable.so}
clients:
  - program: timetable
EOF
printf '    input: |\n      100\n      200\n' | cat in/none.yaml - >in/block.yaml
echo '    input_file: times' | cat in/none.yaml - >in/file.yaml
printf '\357\273\277100\n200\n1500\n' >in/times
seq 100 100 500 >./times

expect 0 "$seedbed" run in/block.yaml --out block
says 'clients +2 ok'
expect 0 "$seedbed" replay block
expect 0 "$seedbed" run in/block.yaml --no-out --set clients.0.input_file=times
says 'clients +5 ok'
expect 0 "$seedbed" run in/file.yaml --no-out --set clients.0.input=7
says 'clients +1 ok'
expect 0 "$seedbed" run in/file.yaml --out file --isolation process
says 'clients +3 ok'
expect 0 "$seedbed" verify in/file.yaml --set clients.0.input_file=times
expect 0 "$seedbed" verify in/file.yaml
echo '- {at: 1 s, kind: crash, nodes: all}' >plan.yaml
expect 1 "$seedbed" run in/file.yaml --out failed --plan plan.yaml \
    --set 'expect.criteria=[operations_ok >= 3]'

# A sweep is not continued with another text.
sweep() {
    "$seedbed" sweep in/file.yaml --jobs 1 --out sweep "$@"
}
expect 0 sweep --seeds 1..2
expect 0 sweep --seeds 1..3 --resume
echo 1600 >>in/times
expect 254 sweep --seeds 1..4 --resume
grep -q 'another step program, library, input' stderr || fail "$(cat stderr)"

# Run folders do without the original.
rm in/times
mv file moved
expect 0 "$seedbed" replay moved
expect 0 "$seedbed" shrink failed --jobs 1
expect 0 "$seedbed" why failed --jobs 1 --futures 10
mv failed/shrunk shrunk
rm -r failed
expect 1 "$seedbed" replay shrunk
echo 1600 >>"$(echo moved/input-*.txt)"
expect 254 "$seedbed" replay moved
grep -q 'this copy was edited' stderr || fail "$(cat stderr)"

# message, then the arguments of run
refused() {
    message=$1
    shift
    expect 254 "$seedbed" run --no-out "$@"
    complains "seedbed run: $message"
}
key='in/file.yaml:5:17: clients.0.input_file'
refused "$key: in/times: No such file or directory" in/file.yaml
gzip <./times >in/times
refused "$key: in/times: found a compressed file, expected text; unpack it first" \
    in/file.yaml
printf '10\n\0' >in/times
refused "$key: in/times: found a NUL byte, expected text" in/file.yaml
printf '1\n2\nsoon\n' >in/times
refused 'in/times:3: expected a time' in/file.yaml
refused "$key: the client program echo takes no input" in/file.yaml \
    --set clients.0.program=echo
echo '      soon' >>in/block.yaml
refused 'in/block.yaml:8: expected a time' in/block.yaml
refused '--set clients.0.input=x: clients.0.input: line 1: expected a time' \
    in/none.yaml --set clients.0.input=x
refused 'in/none.yaml:4:14: clients.0.input: expected times' in/none.yaml
echo '    input: "5"' >>in/file.yaml
refused 'in/file.yaml:5:5: clients.0.input_file: found it beside input, expected one or the other' \
    in/file.yaml
