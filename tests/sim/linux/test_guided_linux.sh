#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `sweep --guided` with an unmodified Linux program.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# The program cannot recover from a power loss between its two renames.
cat >s.yaml <<'END'
duration: 10 s
disk: {sync: 1 ms}
nodes:
  count: 1
  texts:
    swap.sh: |
      [ ! -e old ] || kill -ABRT $$
      [ -e data ] || { echo 1 >data; sync data .; }
      sleep 3
      mv data old; sync .; mv old data; sync .
      sleep 100
  command: bash swap.sh
faults:
  start: 1 s
  random: [{kind: crash, every: 5 s, for: 10 ms}]
END
set -- "$seedbed" sweep s.yaml --jobs 1 --repeat 16
expect 0 "$@" --no-out
expect 1 "$@" --guided --out found
expect 1 "$seedbed" replay "$(dirname "$(find found -name plan.yaml | head -1)")"
says '^the same'

# A trace has the system calls, which must not change the faults.
set -- "$seedbed" run s.yaml --set faults.guided=true --set faults.random.0.kind=pause
expect 0 "$@" --out plain
expect 0 "$@" --out traced --trace text
grep -q "nodes: n1" plain/plan.yaml || fail "no fault was aimed"
cmp plain/plan.yaml traced/plan.yaml || fail "the trace has changed the plan"

# The first try is at a sync or a rename, although other points are rarer.
sed 's/^      sleep 3/      sleep 2; echo rare; echo 1 >other; sleep 1; mv data old; sync .; mv old data; sync ./;s/kind: crash/kind: pause/' s.yaml >first.yaml
expect 0 "$seedbed" sweep first.yaml --jobs 1 --seeds 1..3 --guided --out first
[ "$(sqlite3 first/results.sqlite "SELECT DISTINCT point GLOB 'sync *' OR point GLOB 'rename *' FROM tries")" = 1 ] ||
    fail "the first tries: $(sqlite3 first/results.sqlite 'SELECT point FROM tries')"
says '^              [1-9] left; each further seed tries one point$'

# A try may have any fault of the scenario, whatever the swarm of its seed has kept.
expect 1 "$seedbed" sweep s.yaml --jobs 1 --seeds 1..6 --guided --no-out --set faults.swarm.on=1%

# A reset comes between a connect and the first send. A stack trace is one point,
# and so are files with random names.
cat >reset.yaml <<'END'
duration: 3 s
nodes:
  count: 2
  texts:
    talk.pl: |
      use IO::Socket::INET;
      $SIG{PIPE} = 'IGNORE';
      my $listener = IO::Socket::INET->new(LocalPort => 80, Listen => 5);
      sleep 1;
      open my $file, '>', "x.$_" for qw(tmpAbC tmpxyZ XYz votedFor);
      print STDERR "trace\n  at one\n  at two\n";
      my $peer = $ENV{NODE} == 1 && IO::Socket::INET->new('10.0.0.2:80');
      !$peer || syswrite $peer, 'x' or kill 'ABRT', $$;
      sleep 9;
  command: perl talk.pl
faults: {start: 100 ms, random: [{kind: reset, every: 1 h}, {kind: pause, every: 5 s, for: 1 ms}]}
END
expect 1 "$seedbed" sweep reset.yaml --jobs 1 --seeds 1..8 --guided --out reset
says 'before: "?send 80'
says 'points  *5 reached'

# A busy program that loses its data if it is killed between two calls.
cat >s.yaml <<'END'
duration: 4 s
nodes:
  count: 1
  texts:
    busy.sh: |
      [ ! -e ready ] || [ -s count ] || kill -ABRT $$
      [ -e ready ] || { echo 0 >count; : >ready; }
      exec 5<> <(:)
      for i in {1..300}; do
          read -rt 0.01 -u 5
          echo "entry $i" >>log-$((i / 50)); echo "$i: wrote 0x$RANDOM bytes"
          [ $i != 100 ] || echo $i >count
      done
      read -ru 5
  command: bash busy.sh
faults:
  start: 100 ms
  random: [{kind: kill, every: 5 s, for: 10 ms}]
END
set -- "$seedbed" sweep s.yaml --jobs 1
expect 0 "$@" --seeds 1..6 --no-out
expect 1 "$@" --seeds 1..6 --guided --out tried
says 'points  *5 reached'
"$build/tests/helpers/check_json" points=5 points_tried \
    "tries=$("$build/tests/sim/sweep/ask_sqlite" tried/results.sqlite 'SELECT count(*) FROM tries')" \
    <tried/summary.json || fail "summary.json does not count the tries"
says 'snapshots  *saved the start'
says 'always with the same digest'
grep -q 'after: "open /.*count"' tried/failures/*/plan.yaml || fail "no point"
says_not 'seed [0-9]{9}'
expect 1 sh -c "$(grep ' run s.yaml --seed [1-6] ' stdout)"
expect 1 "$seedbed" replay tried/failures/*
says '^the same'

# A try that was not finished is run again, and the command of one repeats it.
sqlite3 tried/results.sqlite "DELETE FROM runs WHERE verdict = 'violated'"
stored=$(sqlite3 tried/results.sqlite 'SELECT count(*) FROM runs')
expect 1 "$@" --seeds 1..6 --guided --out tried --resume
says "reused  *$stored runs"
expect 1 "$@" --seeds 1..6 --guided --no-out
expect 1 sh -c "$(grep -m1 ' run s.yaml' stdout)"

# Some seeds of a shared start are blind, and so give points.
for first in 1 257 513; do
    expect 1 "$@" --seeds "$first..$((first + 7))" --guided --no-out --set shared_start.until=faults
    says 'points  *5 reached'
done

sqlite3 tried/results.sqlite 'UPDATE points SET at_ns = -5'
expect 1 "$@" --seeds 1..7 --guided --out tried --resume

# A try repeats the draws of its seed, so the rates of the links leave it out.
expect 0 "$seedbed" sweep first.yaml --jobs 1 --seeds 1..3 --guided --out rates --set 'network.links=delay 1ms loss 10%' \
    --set 'clients=[{count: 2, script: "send(1, [[a]])"}]'
[ "$(sqlite3 rates/results.sqlite "SELECT trials FROM rates WHERE name = 'loss'")" = 6 ] || fail "tries count in the rates"
