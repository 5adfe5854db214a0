#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# kill_platform.sh ROUNDS
# Kills the leader, a follower or all of three nodes of the platform, under the
# load of kill_platform.lua. It writes into the current folder.
set -eu
bin=$SEEDBED_PROGRAMS
export SEEDBED_CALL=unix:client1,unix:client2,unix:client3
trap 'stop 1 2 3 load' EXIT
trap 'exit 1' HUP INT TERM

fail() {
    echo "  FAILED: $*"
    tail -n 20 ./*.log
    exit 1
}

start() {
    for n; do
        printf '%s\n' "self = $n" "program = platform" "data = data$n" 'founding = auto' \
            "peer.1 = unix:peer1" "peer.2 = unix:peer2" "peer.3 = unix:peer3" \
            "listen.clients = unix:client$n" "listen.http = unix:http$n" \
            "config.snapshot_threshold = 500" >"$n.conf"
        "$bin/seedbed-node" --config "$n.conf" 2>>"$n.log" &
        echo $! >"$n.pid"
    done
}

stop() {
    for n; do
        [ ! -f "$n.pid" ] || kill -9 "$(cat "$n.pid")" || :
    done
    for n; do
        [ ! -f "$n.pid" ] || wait "$(cat "$n.pid")" 2>/dev/null || :
        rm -f "$n.pid"
    done
}

call() {
    "$bin/seedbed-call" --timeout 60000 "$@" || fail "$*: exit code $?" >&2
}

# Waits until the load has created an experiment, so that each kill meets work.
await_load() {
    kill -0 "$(cat load.pid)" || fail "the load has ended"
    after=$(call cluster.position | grep -o '"after":[0-9]*')
    call --wait 60000 cluster.watch "{\"pattern\": \"experiments.created\", $after}" >/dev/null
}

start 1 2 3
"$bin/seedbed" script "${0%.sh}.lua" --nodes "$SEEDBED_CALL" \
    --http unix:http1,unix:http2,unix:http3 --duration 1h --timeout 120s >load.log 2>&1 &
echo $! >load.pid

for round in $(seq "$1"); do
    await_load
    sleep "0.$((round * 7 % 4))"
    leader=$(call cluster.status | sed 's/.*"leader":\([0-9]*\).*/\1/')
    case $((round % 4))/$leader in
    3/* | */0) set -- 1 2 3 ;;
    2/*) set -- $((leader % 3 + 1)) ;;
    *) set -- "$leader" ;;
    esac
    stop "$@"
    [ $# = 3 ] || await_load
    start "$@"
done
await_load
call registry.register '{"name": "enough", "pid": "test", "lease": 3600000000000}' >/dev/null
wait "$(cat load.pid)" || fail "the load has found a mistake"
rm load.pid
echo "  $round rounds of kills: $(grep ' = ' load.log | paste -sd, | sed 's/,/, /g')"
