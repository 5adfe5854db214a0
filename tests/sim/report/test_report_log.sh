#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The report of Linux programs: names, the log, messages, and what faults caused.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
till=$srcdir/tests/sim/report/till.yaml

# The page of a folder, with ~ for each tab.
page() {
    expect 0 sed 's/\t/~/g' "$1/report.html"
}

expect 1 "$seedbed" run "$till" --out run
page run
says '^<h1>FAILED &lt;b&gt;once&lt;/b&gt;</h1>'
says 'class="who"[^>]*>till<'
says 'class="who"[^>]*>job:2<'
says '<title>till paused, 1.200 s to 2.700 s'
says '^\.~3\.0.*~job:1~~is down$'
says '<title>n2 .job:1. down, 3.00. s to 4.00. s'
says '^&gt;~0\.5.*~tests~till~GET /order-1$'
says '^!~1\.5.*~tests~till~\(the receiver is paused\) GET /order-2$'
says_not '^[-+]~'
grep -E '^[|*]~' stdout | cut -d '~' -f 5 | cut -d , -f 1 | head -n 4 >found
printf '%s\n' 'charged order-1' 'fault 1: pause till' 'fault 1 ends: pause till' \
    'charged order-2' | cmp - found || fail "the order is wrong: $(cat found)"

# The heading names a test, and a node that waits for another is not up yet.
cat >s.yaml <<'END'
duration: 5 s
nodes:
  groups:
    - {name: db, count: 1, command: sleep 1; echo up; sleep 9, log: {ready: up}}
    - {name: api, count: 1, command: sleep 9, after: {db: ready}}
    - {name: job, count: 1, command: sleep 1.0006, job: true}
clients: [{command: 'sleep 2; printf "1..1\nnot ok 1 - paid once\n"; exit 1'}]
END
run 1
page run
says '^<h1>Test failed: paid once</h1>'
says '<title>n2 .api:1. waiting, 0.000 s to 1.00. s'
says '<title>n3 .job:1. done, 1.00. s to '

# The log opens at the fault of the failed test, or else at the last one before the failure.
printf '%s,pause,%s00000000,%s50000000,n1\n' 1 11 11 2 15 15 3 45 45 >>run/faults.csv
rm -f run/tests.jsonl
expect 0 "$seedbed" report run
page run
says 'data-fault="2"'
says_not 'class="z test '
{
    printf '%s\n' '[1]' '{"outcome": 5}' '' '{"name'
    printf '%100000s\n' '' | tr ' ' '['
    echo '{"client": 4, "name": "paid once", "outcome": "failed", "begin_ns": 5, "end_ns": 2000000000, "fault": 1}'
} >run/tests.jsonl
expect 0 "$seedbed" report run
page run
says 'data-fault="1"'
says '<title>paid once: failed, 0.000 s to 2.000 s'

# Keys and receipts differ too, but only the second charge is marked.
if [ "${TEST_FULL:-}" = 1 ]; then
    expect 1 "$seedbed" run "$till" --out run
    expect 0 "$seedbed" shrink run --jobs 1
else
    expect 0 "$seedbed" run "$till" --out calm --set faults=null
    expect 1 "$seedbed" run "$till" --out run/shrunk
    cp calm/output.txt run/shrunk/output_without_faults.txt
    expect 0 "$seedbed" report run/shrunk
fi
page run/shrunk
twice=$(grep -o 'charged order-[0-9]*' run/shrunk/output.txt | uniq -d)
says "^\+~.*~till~~$twice, key "
says '^-~.*~tests~~all is well$'
[ "$(grep -c '^[-+]~.*charged' stdout)" -eq 1 ] || fail "other charges are marked"

# TCP's own repetitions don't look like those of the program.
expect 0 "$seedbed" run "$till" --out long --set duration=60s --set 'nodes.groups.1.command=sleep 99' \
    --set 'clients.0.command=exec perl -MIO::Socket -e "for (1..5000) {
        \$s = IO::Socket::INET->new(q(n1:80)); print \$s qq(order-\$_\n); <\$s> }"' \
    --set 'network.links=delay 1ms' --set 'faults.timed=[{at: 17 s, kind: partition, nodes: till, to: clients, for: 5 s}]'
[ "$(grep -c 'lost in the network' long/messages.txt)" -eq 1 ] || fail "not lost once"
expect 0 cat long/messages.txt
says 'TCP sends it again'
says 'to 1: order-1$'
says 'to 1: order-5000$'
[ "$(grep -c '^[0-9]* messages left out$' stdout)" -eq 2 ] || fail "not two gaps"
expect 0 "$seedbed" report long
page long
says '<title>till cut off, 17.000 s to 22.000 s'
