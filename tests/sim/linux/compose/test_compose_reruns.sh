#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The tests run again after the faults, and show a worker that finishes no job.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires redis-server
disable_tools gnuplot

mkdir app
cat >app/all <<'END'
$| = 1; $SIG{PIPE} = "IGNORE"; $SIG{TERM} = sub { exit }; $how = $ENV{HOW};
sub dial { socket(my $s, 2, 1, 0); connect($s, pack("Sna4x8", 2, 6379, scalar gethostbyname "db")); $s }
sub ask {
    my $s = shift;
    syswrite($s, "*" . @_ . "\r\n" . join "", map { "\$" . length() . "\r\n$_\r\n" } @_) && sysread $s, my $got, 99 or return;
    $got =~ /[\n:+](\w+)\r\n$/ && $1;
}
sleep 1;
@pool = map dial, 1 .. ($how eq "pool" ? 20 : 1);
ask($_, "ping") for @pool;
while ($ARGV[0]) {
    sleep 1;
    $job = ask(dial, "lpop", "jobs") or next;
    next if time < $rest || -e "lock" || $how eq "quota" && ++$used > 6;
    push @pool, shift @pool;
    next if ask($pool[0], "incr", "done:$job");
    mkdir "lock" if $how eq "lock";
    $rest = time + 200 if $how eq "rest";
    ask(dial, "rpush", "jobs", $job) if $how eq "once";
    $pool[0] = dial if $how !~ /stale|once/;
}
die if $how eq "once" && -e "/tmp/starts";
open F, ">>/tmp/starts"; print F "start\n"; close F;
print "1..4\n";
for $n (1 .. 4) {
    $job = $how eq "same" ? $n : time;
    $good = $how eq "inside" ? ask($pool[0], "incr", "a") : ask(dial, "rpush", "jobs", $job);
    sleep 1, ask(dial, "get", "done:$job") for 1 .. 2 * ($how ne "inside");
    sleep 1;
    $good &&= $how eq "inside" || ask(dial, "get", "done:$job") == 1;
    print $good ? "ok $n\n" : "not ok $n\n# @{[$how eq 'inside' ? 'connection closed' : 'timed out at all:429']}\n";
}
sleep 2;
END
cat >compose.yaml <<'END'
x-here: &here {image: none, volumes: ["./app:/app:ro"], environment: [HOW], x-seedbed: {image: null}}
services:
  db: {<<: *here, command: redis-server --protected-mode no --hz 1 --appendonly yes}
  worker: {<<: *here, command: perl /app/all worker}
  tests: {<<: *here, command: perl /app/all}
x-seedbed: {compose: {tests: tests}}
END

# STATUS HOW SECONDS [OPTION...]
run() {
    code=$1 how=$2 at=$3
    shift 3
    expect "$code" env HOW="$how" "$seedbed" run compose.yaml --out run \
        --set "faults.timed=[{at: $at s, kind: kill, nodes: db, for: 0.2 s}]" "$@"
}
run 1 stale 7.5
says 'worker stays broken after the faults, when it calls db'
says 'only a restart cures .test 1.: timed out'
says 'brings back INCR'
expect 1 "$seedbed" replay run
says '^the same'
# No test has noticed it.
run 1 stale 13.5
says '4 passed, 0 failed, 0 tolerated'
# A circuit breaker, a pool of stale connections and old data raise no alarm.
for how in rest pool; do
    run 0 $how 7.5
    says 'the tests run again after the faults, and pass'
done
run 0 same 7.5 --set 'clients.0.keep=[/tmp/starts]'
says 'old data may be the cause'
[ "$(find run -name starts -exec cat {} +)" = start ] || fail "the kept files are not those of the run"
for at in 7.5 13.5; do
    run 2 lock $at
    says 'recovery is not proven: a test fails even'
done
# The reruns use up a quota. That is no violation.
run 2 quota 7.5
says 'recovery is not proven: a test passes again'
# The tests run only once, but a job has waited for the restart.
run 2 once 7.5
says 'recovery is not proven: jobs are done only'
# The tests run in the container of another service.
sed 's,command: perl /app/all},command: sleep 1d},; $d' compose.yaml >exec.yaml
expect 1 env HOW=stale "$seedbed" run exec.yaml --no-out \
    --set 'faults.timed=[{at: 7.5 s, kind: kill, nodes: db, for: 0.2 s}]' --exec tests -- perl /app/all
says 'worker stays broken'

# Such seeds are no passes, but a fixture may cause them, so the sweep passes.
# Here the fault breaks the first connection, so the tests are never served.
expect 0 env HOW=inside "$seedbed" sweep compose.yaml --without worker --seeds 1..30 --out night/sweep \
    --set 'expect.may_idle=[clients]'
says '^PASS .* [1-9][0-9]* unknown'
says 'recovery is not proven: the tests keep failing'
