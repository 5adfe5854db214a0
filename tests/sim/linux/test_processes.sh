#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Simulated processes and real ones: no signal gets out, and none outlives the
# simulator.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# The test's own process would note a signal.
sh -c 'trap ": >signalled" USR1; : >ready; while [ -e ready ]; do sleep 0.05; done' &
witness=$!
until [ -e ready ]; do sleep 0.05; done
cat >s.yaml <<END
duration: 1 s
nodes:
  count: 1
  command: |
    trap 'echo mine' USR1
    kill -USR1 $witness || echo unknown
    kill -USR1 0; sleep 9
END
run 0
printed_times 1 'mine$'
[ $witness = 100 ] || printed 'unknown$'
rm ready
wait $witness
[ ! -e signalled ] || fail "a real process got a signal"

# A server may put itself into the background. A stop does not lengthen a sleep,
# but a clock that is set back lengthens one until a time of day.
cat >s.yaml <<'END'
duration: 20 s
nodes:
  count: 1
  command: |
    (sleep 2 & sleep 1; kill -STOP $!; sleep 0.1; kill -CONT $!; wait; date +slept\ %S
     timeout 0.1 sleep 5; date +timed\ %S.%1N
     perl -e '$t = pack "qq", time + 4, 0; syscall 230, 0, 1, $t, 0' # clock_nanosleep
     date +woke\ %S; exit 3) &
faults: {timed: [{at: 3 s, kind: clock-step, nodes: n1, amount: -2 s}]}
END
run 1
says 'status 3'
printed 'slept 02$'
printed 'timed 02.1$'
printed '\[ +8\..*woke 06$'

# A long line is one write.
cat >s.yaml <<'END'
duration: 1 s
nodes:
  count: 1
  command: |
    for c in a b c; do perl -e 'syswrite STDOUT, $ARGV[0] x 3000 . "\n" for 1..50' $c & done
    wait
END
run 0
printed_times 150 '\| (a+|b+|c+)$'

# The processes of the kernel that was copied to this folder.
kernels() {
    pgrep -r R,S,D -f "^$folder/seedbed-linux" | wc -l
}
cp "$seedbed" "$build/seedbed-linux" .
cat >s.yaml <<END
duration: 10 d
nodes: {count: 2, command: "sleep 9999999 & while sleep 0.01; do :; done"}
END
./seedbed run s.yaml --no-out >/dev/null &
simulator=$!
until [ "$(kernels)" -ge 4 ]; do
    kill -0 $simulator || fail "the run has ended"
    sleep 0.05
done
kill -KILL $simulator
no_kernels() { [ "$(kernels)" = 0 ]; }
wait_until no_kernels
