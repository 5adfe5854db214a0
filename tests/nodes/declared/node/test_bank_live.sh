#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# The bank of nodes/examples on three live nodes, with seedbed-call.
# `make installcheck` gives the arguments.
#
#     test_bank_live.sh [BINDIR BANK.SO]
set -eu
. "$(dirname "$0")/../../../helpers/skip.sh"

bin=${1:-$PWD}
work=$(mktemp -d)
trap 'stop 1 2 3; wait; rm -rf "$work"' EXIT
cp "${2:-tests/nodes/declared/node/bank.so}" "$work"
cd "$work"
export SEEDBED_CALL=unix:client1,unix:client2,unix:client3

fail() {
    echo "test_bank_live: $*" >&2
    echo "0%: Checks: 1, Failures: 1, Errors: 0"
    exit 1
}

start() {
    for n; do
        printf '%s\n' "self = $n" "program = ./bank.so" "data = data$n" 'founding = auto' \
            "peer.1 = unix:$work/peer1" "peer.2 = unix:$work/peer2" \
            "peer.3 = unix:$work/peer3" "listen.clients = unix:$work/client$n" \
            "config.snapshot_threshold = 8" "config.snapshot_trailing = 2" \
            >"$n.conf"
        "$bin/seedbed-node" --config "$n.conf" &
        echo $! >"$n.pid"
    done
}

stop() {
    for n; do
        [ -f "$n.pid" ] || continue
        kill -9 "$(cat "$n.pid")" || :
        wait "$(cat "$n.pid")" 2>/dev/null || :
        rm "$n.pid"
    done
}

call() {
    "$bin/seedbed-call" --timeout 60000 "$@"
}

# expect CODE PATTERN ARGUMENT...
expect() {
    wanted=$1 pattern=$2 code=0
    shift 2
    call "$@" >out 2>&1 || code=$?
    [ $code = "$wanted" ] && grep -q -e "$pattern" out ||
        fail "$*: exit $code, $(head -c 500 out); expected $wanted, $pattern"
}

! nm -D bank.so | grep -E ' (raft|service|front|call|tables|arena|seedbed__call)_' ||
    fail "bank.so imports or exports names of the library"

start 1 2 3
expect 0 '^command bank.deposit {name: string, amount: uint32} -> {name'
for n in 1 2 3; do
    expect 0 "\"balance\":${n}00," --connect "unix:client$n" \
        bank.deposit '{"name": "a", "amount": 100}'
    expect 0 "\"balance\":${n}00," --connect "unix:client$((n % 3 + 1))" \
        bank.account '{"name": "a"}'
done
echo '{"name": "b"}' | expect 0 '"balance":0,' bank.deposit -

expect 1 ': overdrawn: a has less$' bank.transfer '{"from": "a", "amount": 301}'
expect 1 ': forbidden: ' --tenant t bank.account '{"name": "a"}'
expect 254 'empty --tenant' --tenant '' bank.account
expect 1 ': forbidden: ' --tenant t --csv bank.accounts
expect 1 ': not_found: .* bank.accounts' --csv bank.account
expect 1 ': timeout: ' --wait 50 cluster.watch '{"pattern": "bank.>"}'
expect 254 ': unknown_operation: .* one of .*bank.deposit' bank.deposi
expect 254 ': unknown_operation: .* of cluster, bank$' bnk.deposit
expect 254 ': invalid: amount: ' bank.deposit '{"amount": -1}'
expect 254 ': invalid: ' bank.deposit '{'
printf '{"name": "%0300000d"}' 0 | expect 254 ': too_large: ' bank.deposit -
head -c 2000000 /dev/zero | expect 254 'at most 1 MiB' bank.deposit -
expect 254 'too many arguments' --csv bank.accounts x
! "$bin/seedbed-kv" --connect unix:client1 put a b 2>out ||
    fail "the bank took a write of seedbed-kv"
"$bin/seedbed-kv" --connect unix:client1 --timeout 60000 transfer 2 >out ||
    fail "seedbed-kv transfer: exit $?"

# Each transfer happens once, while every node is killed in turn.
call --wait 60000 cluster.watch '{"pattern": "bank.*"}' >event &
watcher=$!
(
    count=0
    while [ ! -f enough ] && [ $count -lt 300 ]; do
        call bank.transfer '{"from": "a", "to": "b", "amount": 1}' >/dev/null
        count=$((count + 1))
        echo $count >count
    done
) &
sender=$!
wait $watcher && grep -q '"topic":"bank.transferred"' event || fail "no event"
for victim in 2 1 3; do
    stop $victim
    expect 0 '"name":"c"' bank.deposit '{"name": "c", "amount": 1}'
    start $victim
    expect 0 '"name":"c"' --connect unix:client$victim bank.account '{"name": "c"}'
done
touch enough
wait $sender || fail "a transfer has failed"
stop 1 2 3
start 1 2 3
expect 0 "\"balance\":$(cat count)," bank.account '{"name": "b"}'

# A table of several pages, with all that CSV has to quote.
for n in 1 2 3 4 5; do
    printf '{"name": "long%0100000d"}' $n | expect 0 long bank.deposit -
done
expect 0 x bank.deposit '{"name": "x,\"y\"\nz", "amount": 7}'
call --csv bank.accounts >table.csv
[ "$(head -n 1 table.csv)" = name,balance,paid_in ] &&
    [ "$(grep -c '^"long' table.csv)" = 5 ] &&
    [ "$(tail -n 2 table.csv | tr '\n' ' ')" = '"x,""y"" z",7,7 ' ] ||
    fail "CSV: $(cut -c 1-40 table.csv)"
"$bin/seedbed" csv <table.csv | sed '1s/"//g' | cmp - table.csv || fail "seedbed csv changes plain text"
if available sqlite3; then
    [ "$(sqlite3 :memory: '.import --csv table.csv t' \
        'select count(*), sum(balance) from t')" = '9|310' ] || fail "sqlite3"
fi
# A spreadsheet computes no name, but programs can still get them unchanged.
for name in '=1+2' ' @a\"=b' '-5'; do
    expect 0 name bank.deposit "{\"name\": \"$name\"}"
done
call --csv bank.accounts >table.csv
call --csv bank.accounts --exact >exact.csv
diff exact.csv table.csv | grep '^[<>]' >changed || true
diff - changed <<'END' || fail "other names have a guard"
< " @a""=b",0,0
> "' @a""=b",0,0
< "=1+2",0,0
> "'=1+2",0,0
END
"$bin/seedbed" csv <table.csv | grep -qx "\"'=1+2\",0,0" || fail "seedbed csv guards a text twice"

# A script calls the same nodes.
cat >calls.lua <<'END'
local services = require "services"
local events = services.watch("bank.>", {node = 2})
services.cast("bank.transfer", {from = "c", to = "c", amount = 2})
assert(events:next("1 min").data.amount == 2)
assert(services.refusal(services.bank.transfer, {from = "c", amount = 4}) == "overdrawn")
assert(services.cluster.status(nil, {node = 3}).node == 3)
END
"$bin/seedbed" script calls.lua --nodes $SEEDBED_CALL --timeout 60s --duration 5min \
    >out 2>&1 || fail "seedbed script: $(cat out)"

# Without a quorum.
expect 0 '"mode":"normal".*"name":"bank.accounts","rows":12,' \
    --connect unix:client1 cluster.status
stop 2 3
until call cluster.status | grep -q '"mode":"safe_mode"'; do sleep 0.05; done
expect 0 '"balance":3,' --stale bank.account '{"name": "c"}'
expect 0 '^"c",3,3$' --stale --csv bank.accounts
expect 3 'not done' --timeout 300 bank.account '{"name": "c"}'
expect 3 'not done' --timeout 1000 bank.deposit '{"name": "c"}'
echo "100%: Checks: 1, Failures: 0, Errors: 0"
