#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Backs up each program while clients write, and restores it into a new cluster.
# Each writer writes 1, 2, 3 and so on, so the backup must have 1 to some number.
# shellcheck disable=SC2034,SC2154 # live_nodes.sh reads $peers; command.sh sets $build
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
SEEDBED_CLUSTER=$SEEDBED_KV SEEDBED_CALL=$SEEDBED_KV SEEDBED_BROKER=$SEEDBED_KV
export SEEDBED_CLUSTER SEEDBED_CALL SEEDBED_BROKER
writers=$(sample_or_all 'a b' 'a b c d')
least=$(sample_or_all 5 200)

cluster() { "$build/seedbed-cluster" --timeout 30000 "$@"; }
call() { "$build/seedbed-call" --timeout 30000 "$@"; }
pub() { "$build/seedbed-pub" --timeout 30s "$@"; }

# put WRITER NUMBER. For the broker, the numbers alternate between two topics.
put() {
    case $program in
    broker) pub --producer "$1" --sequence "$2" "$1$(($2 % 2))" "$2" ;;
    platform) call config.define "{\"path\":\"$1.n$2\",\"value\":1}" ;;
    *) kv --session append "$1" "$2 " ;;
    esac
}

# numbers WRITER: prints those that the cluster has.
numbers() {
    case $program in
    broker)
        for topic in "${1}0" "${1}1"; do
            count=$(pub --json "$topic" end | sed 's/.*"offset":\([0-9]*\).*/\1/')
            "$build/seedbed-sub" --timeout 30s "$topic" --group g --raw \
                --count "$count" 2>>sub.log
        done
        ;;
    platform) call --csv config.entries | sed -n "s/^.$1.n\([0-9]*\).*/\1/p" ;;
    *) kv get "$1" | tr ' ' '\n' ;;
    esac | grep '^[0-9]' | sort -n
}

# launch_all [OPTION FILE]: with $peers nodes. The option is for new folders.
launch_all() {
    edit="s/raft-kv/$program/; /segment_size/d; \$a founding = command"
    case $program in
    broker) # an election would deliver messages twice
        edit="$edit\\nconfig.durable = yes\\nconfig.routing = queue"
        edit="$edit\\nconfig.election_timeout = 2..3 s"
        ;;
    cluster) edit="$edit\\nconfig.run_tasks = on" ;;
    esac
    rm -rf data?
    for node in $(seq "$peers"); do
        configure "$node" "$edit"
        expect 0 "$build/seedbed-node" --config "conf$node" "$@"
        start "$node" "$edit"
    done
}

crash() {
    for file; do
        kill -9 "$(cat "$file")"
        ends "${file#pid}" 137
    done
}

# await FILE NUMBER: waits until the file has so many lines.
await() {
    until [ "$(wc -l <"$1")" -ge "$2" ]; do
        [ ! -e failed ] || fail "$program: a write failed: $(cat failed)"
        sleep 0.05
    done
}

# try PROGRAM OLD NEW: from a cluster with OLD nodes into one with NEW nodes.
try() {
    program=$1 peers=$2 pids=
    launch_all --found
    "before_$(echo "$program" | tr -d -)"
    rm -f enough backup
    for writer in $writers; do
        : >"acked-$writer"
        (
            i=1
            while [ ! -e enough ] && [ ! -e failed ]; do
                put "$writer" $i >"out-$writer" 2>&1 || mv "out-$writer" failed
                echo $i >>"acked-$writer"
                i=$((i + 1))
            done
        ) &
        pids="$pids $!"
    done
    for writer in $writers; do
        await "acked-$writer" "$least"
    done
    for writer in $writers; do
        wc -l <"acked-$writer" >"before-$writer"
    done
    expect 0 "$build/seedbed-node" --config "conf$peers" --backup backup
    await acked-a $(($(wc -l <acked-a) + 2))
    : >enough
    # shellcheck disable=SC2086 # lists of numbers
    wait $pids
    [ ! -e failed ] || fail "$program: a write failed: $(cat failed)"
    crash pid?

    peers=$3
    launch_all --restore backup
    for writer in $writers; do
        numbers "$writer" >found
        count=$(wc -l <found)
        { seq "$count" | cmp -s - found &&
            [ "$count" -ge "$(cat "before-$writer")" ]; } ||
            fail "$program: $(cat "before-$writer") acknowledged: $(cat found)"
    done
    "after_$(echo "$program" | tr -d -)"
    expect 0 put z 1
    crash pid1
    [ "$peers" -gt 1 ] || start 1 "$edit"
    expect 0 put z 2
    [ "$(numbers z | tr '\n' ' ')" = '1 2 ' ] || fail "$program: new writes"
    crash pid?
}

before_raftkv() { :; }
after_raftkv() { :; }
before_broker() { :; }
after_broker() { :; }

# Node 1 is removed, node 4 does not exist later, and a task is running.
before_cluster() {
    wait_until cluster remove 1 >/dev/null
    expect 0 cluster remove 1
    expect 0 cluster submit sh -c \
        'echo $SEEDBED_TOKEN >>tokens; exec sleep 999'
    : >>tokens
    await tokens 1
}
after_cluster() {
    wait_until grep -q '^100000000' tokens
    expect 0 cluster members
    for node in 1 2 3; do
        says "^ *$node .*active"
    done
    says_not '^ *4 '
}

lock() {
    call coordination.acquire_lock \
        "{\"name\":\"$1\",\"owner\":\"$2\",\"lease\":3600000000000}"
}
before_platform() { expect 0 lock held old; }
after_platform() {
    expect 1 lock held new
    expect 0 lock free new
    says '"token":"?100000000'
}

try raft-kv 3 3
try broker 3 3
try broker 1 1
# The files of a single broker do not fit a cluster.
rm -r data1
peers=3
configure 1 "$edit"
expect 255 "$build/seedbed-node" --config conf1 --restore backup
grep -q 'those of a single broker' stderr || fail "$(cat stderr)"
try platform 1 3
try cluster 4 3
