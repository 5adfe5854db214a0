#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Readiness, what a node tells systemd, and the example units.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"

"$build/tests/nodes/live/notify_sink" "$folder/notify" >>log8 &
echo $! >pid8
"$build/tests/nodes/live/notify_sink" "@$folder" >>log9 &
echo $! >pid9
logs 8 listening
logs 9 listening

# heard SINK WORDS: all that it has printed.
heard() {
    logs "$1" STOPPING
    found=$(sed 's/=[0-9]*$//' "log$1" | xargs)
    [ "$found" = "listening $2" ] || fail "expected $2, found $found"
    echo listening >"log$1"
}

reload() {
    kill -HUP "$(cat pid1)"
    logs 1 "$1"
}

# A reload does not make a node ready, and a failed one ends, too. The watchdog
# is that of another process.
module live/talker 'config.ready = no'
launch "NOTIFY_SOCKET=$folder/notify" WATCHDOG_USEC=2000 WATCHDOG_PID=$$
reload 'read conf1 again'
! grep ': ready$\|READY' log1 log8 || fail 'ready too early'
module live/talker 'config.ready = yes'
reload ': ready$'
grep -q 'may found' log1 || fail 'a single node waits before it founds'
echo nonsense >>conf1
reload 'kept all settings'
stop 1
heard 8 'READY RELOADING MONOTONIC_USEC READY STOPPING'

module live/talker 'config.ready = yes' 'founding_wait = 100 s'
launch NOTIFY_SOCKET=nonsense WATCHDOG_USEC=soon
logs 1 "ignored NOTIFY_SOCKET: found 'nonsense'"
logs 1 "ignored WATCHDOG_USEC: found 'soon'"
reload 'read conf1 again'
! grep 'may found' log1 || fail 'founding_wait is ignored'
stop 1

module live/talker
launch "NOTIFY_SOCKET=$folder/missing"
logs 1 ': ready$'
logs 1 'cannot send to NOTIFY_SOCKET: No such file'
stop 1

launch "NOTIFY_SOCKET=@$folder" WATCHDOG_USEC=20000
logs 9 '^READY=1$'
for _ in 1 2 3; do
    : >log9
    logs 9 '^WATCHDOG=1$'
done
stop 1

module spawner 'config.arg1 = env' 'config.copies = 1'
expect 1 env -i "PATH=$PATH" "NOTIFY_SOCKET=$folder/notify" WATCHDOG_USEC=2000 \
    WATCHDOG_PID=$$ "$build/seedbed-node" --config conf1
says 'PATH='
says_not 'NOTIFY_SOCKET|WATCHDOG'
heard 8 'READY STOPPING'

# Each unit has another user, and systemd gives that user the whole state folder.
unit=$srcdir/nodes/live/seedbed-node.service.in
[ "$(sed -n 's,^StateDirectory=\([^/]*\).*,\1,p' "$unit" \
    "$srcdir/tests/nightly/seedbed-nightly.service.in" | uniq | wc -l)" -eq 2 ] ||
    fail 'the units share a state folder'
grep -qx OOMPolicy=continue "$unit" || fail 'a child can take the node along'
