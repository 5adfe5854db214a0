#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The commands of seedbed-cluster for tasks, and the files of a live executor.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
unset SEEDBED_CLUSTER
peers=1
results=data1/task-results.jsonl

cluster() {
    timeout 60 "$build/seedbed-cluster" --timeout 30000 "$@"
}

# member NODE [LINES]
member() {
    start "$1" "s/raft-kv/cluster\nfounding = auto\nfounding_wait = 10 ms\nconfig.founders = 1\
\nconfig.cpus = 4\nconfig.member_heartbeat = 1 min\nconfig.offline_after = 5 min\n${2-config.run_tasks = on}/"
}

# shows PATTERN COMMAND...: waits until the command prints it.
shows() {
    pattern=$1
    shift
    for _ in $(seq 1500); do
        "$@" >stdout 2>stderr || true
        ! grep -qE -- "$pattern" stdout || return 0
        sleep 0.1
    done
    says "$pattern"
}

warns() {
    grep -qE -- "$1" stderr || fail "stderr does not say '$1': $(cat stderr)"
}

log_index() {
    cluster members --json | sed 's/.*"index":\([0-9]*\).*/\1/'
}

# Runs a task, and checks that the file then has "expected" and its result.
one_more_result() {
    id=$(cluster submit true)
    shows "\"task\":$id," cat $results
    echo "{\"task\":$id,\"state\":\"completed\",\"cause\":\"exit\",\"exit\":0,\"node\":1,\"attempt\":1}" >>expected
    cmp expected $results || fail "$(cat -v $results)"
}

for words in submit 'submit --' 'submit --cpus' 'submit --cpus x true' 'submit -x true' \
    'submit --wait --cron @daily true' '--name x submit true' 'tasks 1 2' 'tasks --wait' \
    'tasks --state=' 'tasks --state queued 1' cancel 'cancel 1 x' logs 'members -f'; do
    # shellcheck disable=SC2086
    expect 254 cluster $words
    [ "$(wc -l <stderr)" = 1 ] || fail "$words: $(cat stderr)"
done
expect 3 cluster submit --timeout 50 true

# Without run_tasks there is no process, also after SIGHUP.
member 1 ''
shows '1  active .* 0  -$' cluster members
: >log9
"$build/seedbed-cluster" watch --tasks --name audit 2>>log9 &
echo $! >pid9
logs 9 'a new subscription'
stop 9
expect 0 cluster submit --unique key touch ran
says '^1$'
warns 'task 1 cannot run .*run_tasks'
echo 'config.tags = new' >>conf1
kill -HUP "$(cat pid1)"
shows ' new$' cluster members
says ' 0  new$'
expect 0 cluster submit --unique key true
says '^1$'
warns 'already has this unique key'
expect 0 cluster tasks --state queued,failed
says '1  queued .*touch ran +no member runs tasks'

# Waiting adds no entries to the log: this task needs 6, and log_index one.
before=$(log_index)
expect 10 cluster submit --wait --start-timeout 300ms touch ran
[ $(($(log_index) - before)) -le 8 ] || fail "polling fills the log"
[ ! -e ran ] || fail "a process has run"
echo 'config.run_tasks = on' >>conf1
kill -HUP "$(cat pid1)"
expect 0 cluster submit --wait --after 1 rm ran
expect 0 cluster watch --tasks --name audit --count 3 --json
says '"event":"ended","task":2,"state":"failed","cause":"start-timeout"'

# Arguments, outcomes and output.
expect 0 cluster submit --name --json --prefer-local --wait echo --json --help -- --timeout
says '^--json --help -- --timeout$'
expect 11 cluster submit --wait --retries 1 --backoff 1ms sh -c 'echo oh >&2; exit 3'
warns 'attempt 1 on node 1 ended: exit code 3'
expect 0 cluster logs 5
says 'Z  2  stderr  oh$'
expect 13 cluster submit --wait --after 5 true
warns 'task 5 did not complete'
expect 0 cluster submit --wait printf 'a\033[2J\377\000"\302\233\303\251'
says '^a\\x1b\[2J\\xff\\x00"\\xc2\\x9bé$'
expect 0 cluster logs 7 --json
json attempt line time_ms stream text
says '"base64":"YRtbMkr/ACLCm8Op"'
expect 0 cluster logs --follow "$(cluster submit seq 5000)"
[ "$(awk '{ sum += $5 } END { print 5000 - sum }' stderr)" = "$(wc -l <stdout)" ] ||
    fail "wrong number of dropped lines: $(cat stderr)"
warns 'lines were dropped'
expect 0 cluster submit --wait seq 4000
seq 4000 | cmp - stdout || fail "lines are missing: $(cat stderr)"
expect 14 cluster submit --wait seq 100000
warns 'lines were dropped'
expect 1 cluster submit --from 2 true
warns 'node 2 is not a member'

# Neither a stop nor switching tasks off costs a retry.
id=$(cluster submit --retries 0 sh -c 'trap "echo bye; exit 7" TERM
    echo $SEEDBED_ATTEMPT >began; sleep 600 & wait')
shows 1 cat began
stop 1
member 1 ''
shows 'state +(queued|failed)' cluster tasks "$id"
says 'cause +stopped'
says 'exit +7'
shows 'no member runs tasks' cluster tasks "$id"
[ "$(cat began)" = 1 ] || fail "a process has run"
echo 'config.run_tasks = on' >>conf1
kill -HUP "$(cat pid1)"
shows '[2-9]' cat began
expect 1 cluster cancel 1 "$id"
complains 'seedbed-cluster: cancel 1: refused: task 1 has already ended: completed'
expect 0 cluster logs -f "$id"
[ "$(grep -c bye stdout)" = 2 ] || fail "last lines are missing: $(cat stdout)"
expect 0 cluster tasks "$id" --json
json outcome task attempts
says '"failures":0,.*"cause":"cancelled","exit":7,"late":true'

# The user may delete, cut and move the results, whether the node runs or not.
shows "\"task\":$id," cat $results
stop 1
[ "$(wc -l <$results)" = "$id" ] || fail "$(cat $results)"
rm $results
member 1
one_more_result
one_more_result
stop 1
truncate -s -9 $results
sed -i '$d' expected
member 1
one_more_result
for command in 'truncate -s 0' rm 'mv -t scratch'; do
    $command $results expected
    one_more_result
done
kill -9 "$(cat pid1)"
ends 1 137
printf '{"task":\0\0\0' >>$results # as after a power loss
# As a child that the node was starting, this holds the folder for a moment.
(flock 9 && { sleep 0.1 & }) 9<data1
member 1
one_more_result

# The first node that answers receives the result only if it is a member.
peers=2
member 2 'config.role = worker'
shows '2  pending' cluster members
expect 0 cluster submit --connect unix:client2,unix:client1 --json --wait true
says '"from":1'
expect 0 cluster approve 2
id=$(cluster submit --connect unix:client2,unix:client1 true)
shows "\"task\":$id,.*\"node\":1" cat data2/task-results.jsonl

# A list of several pages.
for _ in $(seq 12); do
    expect 0 cluster submit --delay 1h --gpus 1 echo "$(seq 6000)"
done
warns 'no suitable member offers enough'
expect 0 cluster tasks
[ "$(awk 'NR > 1 { print $1 }' stdout)" = "$(seq $((id + 12)))" ] || fail "$(cat stdout)"
expect 0 cluster tasks --json
json outcome index counts tasks

expect 13 cluster submit --wait --after-failure 1 true
warns 'task 1 did not fail'

# A cron names its tasks, here from the last page.
id=$(cluster submit --cron '@every 1s' true)
shows "last_made +$((id + 1)),$((id + 2))" cluster tasks "$id"
expect 0 cluster cancel "$id"
expect 0 cluster tasks "$id" --json
json last_made
expect 0 cluster tasks $((id + 1))
says_not last_made

# The tool finds a zone by its name, and the node needs no file.
mkdir zones
{
    printf 'TZif2%39sTZif2%39s' '' '' | tr ' ' '\0'
    printf '\nIST-5:30\n'
} >zones/Here
expect 254 cluster submit --cron 'TZ=Europe/Berlin * 2 25-31 3 */7' true
warns 'no such date'
export TZDIR=zones
id=$(cluster submit --cron 'CRON_TZ=Here 0 9 * * *' true)
expect 0 cluster tasks "$id"
says 'due +.*T03:30:00'
says 'zone +Here'
head -c 60 zones/Here >zones/Cut
for cron in 'TZ=Nowhere @daily' 'TZ=UTC+2 @daily' 'TZ=Cut @daily' 'TZ= @daily' 'TZ=Here @every 1s'; do
    expect 254 cluster submit --cron "$cron" true
    warns 'time zone'
done

# cordon --wait ends after the last task, or fails if the node is resumed.
id=$(cluster submit --on n1 --retries 0 sh -c 'until [ -e finish ]; do sleep 0.05; done')
shows 'state +running' cluster tasks "$id"
cluster cordon 1 --wait 2>waited &
waiter=$!
shows '1  cordoned' cluster members
expect 0 cluster resume 1
! wait $waiter && grep -q 'resumed meanwhile' waited || fail "$(cat waited)"
{ cluster cordon 1 --wait && cluster tasks "$id"; } >waited &
waiter=$!
shows '"node":1,"status":"cordoned"' cluster members --json
touch finish
wait $waiter && grep -qE 'state +completed' waited || fail "$(cat waited)"

# After a cordon, snapshots have the service 1002, also after a restart. The
# release f72ba251 lacks such a service, and halts.
for round in 1 2; do
    expect 0 "$build/seedbed-node" --config conf1 --backup backup$round
    perl -0777 -ne 'exit !/\xea\x03\0{6}/' backup$round || fail "backup $round has no mark"
    stop 1
    member 1
    shows '1  cordoned' cluster members
done
