#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
#     live.sh NODES DELAY LOSS UPLINK CONFIGURATION SCRIPT [OPTION]...
#
# Runs a client's script against new live nodes, and prints its metrics. Each node
# and the client has a network namespace. The script may print "kill N", "start N", "cut" and "heal".
# Run this in the build folder. Everything ends with the namespace of processes.
# The variables CLIENTS, DOWNLINK and DATA set the clients' number, a rate, and the nodes' folder.
set -eu -o pipefail
[ "$1" = inside ] || exec unshare --net --pid --mount-proc --kill-child bash "$0" inside "$@"
count=$2 delay=$3 loss=$4 uplink=$5 configuration=$6 client=$(($2 + ${CLIENTS:-1}))
shift 6
PATH=$PATH:/usr/sbin
mount -t tmpfs none /run

read -r wire < <(exec chrt -f 2 tests/predictions/wire $client "${delay//ms/}" "${loss%\%}")
for n in $(seq $client); do
    ip netns add "h$n"
    ip link set "w$n" netns "h$n"
    ip -n "h$n" -batch - <<END
address add 192.0.2.$n/32 dev w$n
link set w$n up txqueuelen 10000
route add 192.0.2.0/24 dev w$n congctl cubic
END
    # The overhead is Ethernet's header, which a TUN device lacks.
    [ "$uplink" = - ] || tc -n "h$n" qdisc add dev "w$n" root \
        tbf rate "$uplink" overhead 14 burst 3100 limit 1500000
    [ -z "${DOWNLINK:-}" ] || nsenter --net="/run/netns/h$n" sh -ec "
        ip link add name ifb up type ifb
        tc qdisc add dev ifb root tbf rate $DOWNLINK overhead 14 burst 3100 limit 1500000
        tc qdisc add dev w$n ingress
        tc filter add dev w$n ingress u32 match u32 0 0 action mirred egress redirect dev ifb"
done

start() {
    nsenter --net="/run/netns/h$1" ./seedbed-node --config "/run/$1.conf" &>>"/run/$1.log" &
    pids[$1]=$!
    disown
}
for n in $(seq "$count"); do
    printf '%s\n' "self = $n" "data = ${DATA:-/run}/data$n" 'founding = auto' 'busy_poll = 0' 'permit = anyone all' \
        "listen.clients = tcp:192.0.2.$n:8001" "$configuration" >"/run/$n.conf"
    seq "$count" | sed 's/.*/peer.& = tcp:192.0.2.&:7001/' >>"/run/$n.conf"
done
chrt -r -p 1 $$ # other work on this machine must not delay the nodes
for n in $(seq "$count"); do start "$n"; done
while read -r word rest; do
    case $word in
    failed) exit 1 ;;
    kill) kill -KILL "${pids[$rest]}" ;;
    start) start "$rest" ;;
    cut | heal) kill -USR1 "$wire" ;;
    *) echo "$word $rest" ;;
    esac
done < <(seq $((count + 1)) $client | xargs -P0 -I@ nsenter --net=/run/netns/h@ ./seedbed script "$@" \
    --connect "$(seq -s, -f 'tcp:192.0.2.%g:8001' "$count")" || { tail -n 5 /run/*.log >&2; echo failed; })
# With log_probes, this counts how often a node has accused a live member by its own decision.
for n in $(seq "$count"); do sed -n "s/.*probe view /$n /p" "/run/$n.log"; done |
    awk '{ n += $7 == 2 && $6 == $1 && state[$1, $2] < 2; state[$1, $2] = $7 }
         END { print "false_suspicions=" n + 0 }'
