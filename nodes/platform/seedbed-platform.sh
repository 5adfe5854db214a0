#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs three nodes of the program platform on this machine; seedbed-platform(1).
set -eu

usage="usage: seedbed-platform [--port PORT] FOLDER [KEY=VALUE...]"

fail() {
    printf 'seedbed-platform: %s\n' "$2" >&2
    exit "$1"
}

# `jobs` first forgets the nodes that have ended, whose ids may be in use again.
stop() {
    trap '' HUP INT QUIT TERM
    jobs >/dev/null
    jobs -p >running
    xargs -r kill <running 2>/dev/null || :
    wait
    rm -f running ./[123].pid
}

port=8081 code=
case ${1:-} in
--help) echo "$usage" && exit ;;
--port) [ $# -ge 2 ] && port=$2 && shift 2 ;;
esac
case ${1:--} in -*) fail 254 "$usage" ;; esac
case $port in '' | *[!0-9]* | 0?* | ??????*) false ;; *) [ "$port" -le 65533 ] ;; esac ||
    fail 254 "--port: found '$port', expected 0 to 65533"
folder=$1
shift
for setting; do
    case $setting in [a-z]*=*) ;; *) fail 254 "found '$setting', expected KEY=VALUE" ;; esac
done

node=$(dirname "$(readlink -f "$0")")/seedbed-node
umask 077 # settings may have passwords
mkdir -p -- "$folder" 2>/dev/null && CDPATH='' cd -- "$folder" && [ -w . ] ||
    fail 254 "cannot use the folder $folder"
exec 9>lock
flock -n 9 || fail 1 "other nodes run in $folder"

[ ! -e founded ] || [ -d data1 ] || [ -d data2 ] || [ -d data3 ] ||
    fail 1 "$folder has lost its data; to begin a new cluster, remove its file founded"

trap stop EXIT
trap 'exit 0' HUP INT QUIT TERM
for n in 1 2 3; do
    {
        printf '%s\n' "self = $n" "program = platform" "data = data$n" \
            "peer.1 = unix:peer1" "peer.2 = unix:peer2" "peer.3 = unix:peer3" \
            "listen.clients = unix:client$n" \
            "permit = user:$(id -u) all" "permit = anyone read,write" \
            "listen.http = tcp:127.0.0.1:$((port == 0 ? 0 : port + n - 1))"
        [ $# = 0 ] || printf 'config.%s\n' "$@"
    } >$n.conf
    : >$n.log
    # This refuses a folder with data. The start reports all other errors.
    [ -e founded ] || "$node" --config $n.conf --found 2>/dev/null || :
    # Ctrl-C must not reach the node too: a second signal ends it at once.
    setsid "$node" --config $n.conf 2>>$n.log &
    echo $! >$n.pid
done

while [ "$(grep -l ': ready' [123].log | wc -l)" != 3 ]; do
    sleep 0.05
    for n in 1 2 3; do
        kill -0 "$(cat $n.pid)" 2>/dev/null && continue
        wait "$(cat $n.pid)" || [ $? != 254 ] || code=254
        fail "${code:-1}" "node $n did not start: $(grep -m 1 '^seedbed-node: \|: halt: ' $n.log || tail -n 1 $n.log)"
    done
done
: >founded
for n in 1 2 3; do
    echo "node $n: http://127.0.0.1:$(sed -n 's/.* listening for HTTP .*[: ]//p' $n.log)/"
done
# An address has no comma, and its path has at most 107 bytes.
case $PWD in *,*) at= ;; *) at=$PWD/ ;; esac
[ "$(printf %s "$at" | wc -c)" -le 100 ] || at=
[ -n "$at" ] || echo "the folder's path is too long or has a comma; use these addresses inside it"
call=unix:${at}client1,unix:${at}client2,unix:${at}client3
case $call in *[!A-Za-z0-9_/.,:-]*) call="'$(printf %s "$call" | sed "s/'/'\\\\''/g")'" ;; esac
printf 'SEEDBED_CALL=%s\n' "$call"
echo "ready; Ctrl-C stops the nodes"
wait
fail 1 "all nodes have ended; see their logs in $folder"
