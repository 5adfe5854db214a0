#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# When the default faults of a Compose file come, and how a run ends. This
# machine's programs stand in for images.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"
disable_tools gnuplot

requires_commands

mkdir app
# The port, and the number of connections after which it ends.
cat >app/serve <<'END'
socket(S, 2, 1, 0); setsockopt(S, 1, 2, 1);
bind(S, pack("Snx12", 2, $ARGV[0])) && listen(S, 9) or die;
while (1) { accept(C, S) or next; close C; exit if ++$n == $ARGV[1]; }
END
# Sends so many datagrams to the first service, with a pause after each.
cat >app/send <<'END'
socket(S, 2, 2, 0);
for (1 .. $ARGV[0]) {
    send(S, "x", 0, pack("SnC4x8", 2, 9, 10, 0, 0, 1));
    select(undef, undef, undef, $ARGV[1]);
}
END
serve='perl /srv/app/serve' send='perl /srv/app/send'

# command of the service, command of the tests, further keys of the service
project() {
    cat >compose.yaml <<END
x-here: &here {image: none, volumes: ["./app:/srv/app:ro"], x-seedbed: {image: null}}
services:
  web: {<<: *here, command: [bash, -c, '$1'], ${3:-restart: always}}
  tests: {<<: *here, command: [bash, -c, '$2']}
x-seedbed: {compose: {tests: tests}}
END
}

# Runs the seeds up to the first argument. The file `faults` gets a line for
# each fault: the seed, and its beginning and length in seconds.
draw() {
    count=$1
    shift
    for seed in $(seq "$count"); do
        expect 0 "$seedbed" run compose.yaml --seed "$seed" --out "runs/$seed" "$@"
        SEED=$seed perl -ne '
            %unit = (ns => 1e-9, us => 1e-6, ms => 1e-3, s => 1, min => 60);
            sub seconds { /\b$_[0]: "([\d.]+) (\w+)"/ ? $1 * $unit{$2} : 0 }
            printf "$ENV{SEED} %f %f\n", seconds("at"), seconds("for") if /kind:/
        ' "runs/$seed/plan.yaml"
    done >faults
}

# Prints the number of seeds with a fault that meets a condition of awk.
seeds() {
    awk "{ at = \$2; lasts = \$3 } $1 { print \$1 }" faults | uniq | wc -l
}

# A suite of 20 ms that begins late. The service takes its time, too.
project "sleep 5; exec $serve 80" "sleep 15; $send 20 0.001"
draw 12
says ' 7\.00. s  all nodes are ready'
[ "$(seeds 'at < 15')" -eq 0 ] || fail "faults before the traffic"
[ "$(seeds 'at < 15.03')" -ge 3 ] || fail "a quick suite meets few faults"

# Seeds share the start of the tests, whose first packet can still meet a burst.
rows() { "$build/tests/sim/sweep/ask_sqlite" "$1/results.sqlite" "SELECT $2 FROM runs ORDER BY seed"; }
expect 0 "$seedbed" sweep compose.yaml --seeds 1..12 --jobs 1 --out shared
says 'saved the start of 12 of 12'
says 'run twice +1 '
seed=0
for digest in $(rows shared digest); do
    seed=$((seed + 1))
    grep -q "$digest" "runs/$seed/run.json" || fail "a snapshot changes seed $seed"
done
dice='od -An -N4 -tu4 /dev/urandom'
set -- --set faults.nemesis=null --set shared_start.until=connect
cat >app/tests <<END
$dice; $send 2 0.1; $dice
echo 1..1
[ \$((\$($dice) % 2)) = 1 ] && echo not ok 1 - odd || echo not ok 1 - even
END
project "exec $serve 80" 'sh /srv/app/tests' 'x-seedbed: {image: null, keep: [/srv/app/send]}'
"$seedbed" sweep compose.yaml --seeds 1..8 --jobs 1 --out kinds "$@" 2>stderr | cat >stdout
says 'run twice +1 '
[ "$(grep -c '^new failure in seed' stderr)" = 2 ] || fail "$(cat stdout stderr)"
[ "$(grep -hoE ' [0-9]{5,}$' kinds/failures/*/output.txt | sort -u | wc -l)" = 3 ] ||
    fail "seeds do not branch at the first packet"
# One of these folders comes from a snapshot.
for failure in kinds/failures/*; do
    seed=$(sed -n 's/^ *"seed" *: *"*\([0-9]*\).*/\1/p' "$failure/run.json")
    expect 1 "$seedbed" run compose.yaml --seed "$seed" --out whole "$@"
    diff -r -x .seedbed-files -x run.json -x report.html whole "$failure" || fail "a snapshot changes a folder"
done
project "exec $serve 80" 'sleep 1'
expect 2 "$seedbed" sweep compose.yaml --seeds 1..2 --jobs 1 --no-out "$@"
says 'the tests have used no service'
expect 0 "$seedbed" sweep compose.yaml --seeds 1..2 --jobs 1 --no-out --set faults.nemesis=null
expect 2 "$seedbed" sweep compose.yaml --seeds 1..2 --jobs 1 --no-out
says '2 passed'

# A suite of five minutes meets bursts with calm between, and some outages.
project "exec $serve 80" "$send 150 2"
draw 20
for from in 0 60 120 180 240; do
    [ "$(seeds "at >= $from && at < $from + 60")" -ge 3 ] || fail "few faults after $from s"
done
awk '$1 != seed { seed = $1; began = $2; end = 0; single++; bursts = 1 }
     $2 > began + 3.5 { if ($2 < end + 30) bad = 1; began = $2; single -= ++bursts == 2 }
     $2 + $3 > end { end = $2 + $3 }
     END { exit bad || single < 5 }' faults || fail "no calm, or few single bursts"
[ "$(seeds 'lasts >= 30')" -ge 1 ] || fail "no outage"
[ "$(seeds 'lasts >= 30')" -le 10 ] || fail "outages are not rare"
expect 0 "$seedbed" replay "runs/$(awk '$3 >= 30 { print $1; exit }' faults)"
draw 6 --set faults.stop=50s
[ "$(seeds 1)" -ge 3 ] || fail "no faults before faults.stop"
[ "$(seeds 'at + lasts > 50.001')" -eq 0 ] || fail "faults after faults.stop"

# The packets of a shared start count once in the check of the links' rates.
cat >shared.yaml <<END
duration: 2 s
shared_start: {until: 1 s}
network: {links: delay 500us 250us}
nodes: {count: 2, share: {/srv/app: app}, command: "$send 200 0.001; sleep 1.2; sleep 0.1; sleep 9"}
END
expect 0 "$seedbed" sweep shared.yaml --seeds 1..3 --jobs 1 --no-out --json
says '"trials" *: *400,'

# Other scenarios can ask for outages, and grow with them.
echo '{duration: 100 s, nodes: {count: 2, command: sleep 9999}, faults: {nemesis: [outage]}}' >long.yaml
expect 0 "$seedbed" run long.yaml --out long
says 'time +(1[6-9][0-9]|[2-9][0-9]{2}|[0-9]{4})\.[0-9]+ s virtual'
expect 0 "$seedbed" replay long

# exit code, keys of a fault, options
fault() {
    code=$1 keys=$2
    shift 2
    expect "$code" "$seedbed" run compose.yaml --no-out \
        --set "faults.timed=[{at: 1 s, nodes: web, $keys}]" "$@"
}
stale='mkdir lock || exec sleep 9999;'
project "$stale exec $serve 80" 'sleep 5'
fault 1 'kind: kill, for: 1 s'
says 'web does not listen again after the faults'
says 'File exists'
fault 0 'kind: kill, for: 1 s' --set expect.back_within=null
fault 0 'kind: kill'
fault 0 'kind: pause, for: 9 min'
says 'time +5\.[0-9]+ s virtual'
# Only the cause is named, not a service that depends on it.
sed -i "2a\\  app: {<<: *here, command: sleep 9999, depends_on: [web], healthcheck: {test: [CMD, bash, -c, </dev/tcp/web/80], interval: 1s}}" compose.yaml
fault 1 'kind: kill, for: 1 s'
says 'web does not listen'
says_not 'app does not'
project "$stale exec $serve 0" 'sleep 5'
fault 0 'kind: kill, for: 1 s'
project "mkdir lock || sleep 200; exec $serve 80" 'sleep 5'
fault 0 'kind: kill, for: 1 s'
says 'time +2[01].\.[0-9]+ s virtual'
project "exec $serve 80 1" 'sleep 3; </dev/tcp/web/80; sleep 1' 'restart: on-failure'
fault 0 'kind: pause, for: 1 s'

# A health check runs again at once, also in a service that has not restarted.
health='healthcheck: {test: "test ! -e /tmp/ill", interval: 1h, start_period: 2s, start_interval: 1s}'
project 'trap "touch /tmp/ill" CONT; while :; do sleep 9999 & wait; done' 'sleep 5' "$health"
fault 1 'kind: pause, for: 1 s'
says 'web does not become healthy again after the faults'
fault 0 'kind: partition, for: 1 s' --set 'expect.may_idle=[faults.timed.0]'
says 'time +5\.[0-9]+ s virtual'

# A worker that gives up again and again during an outage has not failed.
project 'while sleep 1; do timeout 2 bash -c "</dev/tcp/tests/80" || exit 1; done' "timeout 70 $serve 80; true"
for length in 40 90; do
    expect 0 "$seedbed" run compose.yaml --no-out \
        --set "faults.timed=[{at: 20 s, kind: partition, nodes: web, for: $length s}]"
done

for set in nodes.groups.wbe.count=2 clients.wbe.count=2 'nodes.groups=[{name: wbe, count: 2}]' \
    'clients=[{name: wbe}]' 'faults.timed=[{at: 1 s, kind: kill, nodes: wbe}]' \
    'faults.random=[{every: 1 s, kind: partition, to: "wbe:one"}]' 'clients.tests.after={wbe: ready}' \
    'network.rules=[{from: wbe, to: all, netem: loss 1%}]' clients.tests.on=wbe; do
    expect 254 "$seedbed" sweep compose.yaml --set "$set"
done
echo '{compose: compose.yaml, clients: [{name: test, count: 2}]}' >own.yaml
expect 254 "$seedbed" run own.yaml
complains 'seedbed run: own.yaml:1:35: clients: found the name "test", expected tests, or a group with an image, a command, a script or a program'
