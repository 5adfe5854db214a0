#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The gateway of a service that is built elsewhere obeys a configuration that was
# written for /metrics. `make installcheck` gives the arguments BINDIR and BANK.SO.
set -eu
# In a network of its own, the test also has an address that is not loopback.
if [ -z "${BANK_TEST_ADDRESS:-}" ] && unshare -rn ip link set lo up; then
    BANK_TEST_ADDRESS=192.0.2.1 exec unshare -rn sh -ec \
        'ip link set lo up; ip address add $BANK_TEST_ADDRESS dev lo; exec "$@"' sh "$0" "$@"
fi
. "${srcdir:-.}/tests/helpers/command.sh"
requires curl
[ -n "${BANK_TEST_ADDRESS:-}" ] || skip_part "cannot make a network namespace"
cp "${2:-tests/nodes/declared/node/bank.so}" "$folder"
. "$srcdir/tests/nodes/platform/live_gateway.sh"
build=${1:-$build} peers=1 program=./bank.so

# allows METRICS CALLS [LINE]...: expects these two statuses with these lines.
allows() {
    metrics=$1 calls=$2
    shift 2
    serve 1 "$@"
    logs 1 ': ready'
    ask 200 /health -H 'Host: bank.example'
    ask "$metrics" /metrics -H 'Host: bank.example' -u ann:secret
    [ "$metrics" != 200 ] || says '^seedbed_node_healthy 1$'
    ask "$calls" /api/bank/deposit -d '{"name": "a", "amount": 1}' -H 'Idempotency-Key: 1'
    ask "$calls" '/api/bank/account?name=a'
    if [ "$calls" = 200 ]; then says '"balance":1,'; else ask "$calls" /ws; fi
    [ "$calls" = 401 ] || ask 403 /api/cluster/status -H 'Host: bank.example'
    stop 1
}

allows 200 200
allows 200 403 'permit = anyone monitor'
allows 403 403 'permit = user:0 all'
if [ -n "${BANK_TEST_ADDRESS:-}" ]; then
    host=$BANK_TEST_ADDRESS
    allows 403 403
    allows 200 200 'permit = anyone read,write'
    # The port for clients has the same rule.
    set -- "$build/seedbed-call" --connect "tcp:$host:7400" --timeout 60s bank.account '{"name": "a"}'
    serve 1 "listen.clients = tcp:$host:7400"
    expect 3 "$@"
    grep -q 'permission denied: beyond loopback, .* needs a permit line' stderr || fail "$(cat stderr)"
    stop 1
    serve 1 "listen.clients = tcp:$host:7400" 'permit = anyone read'
    expect 0 "$@"
    stop 1
fi
allows 200 401 'config.gateway_users = ann:secret:viewer' "$SECRET"
