#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What seedbed-certificates makes, keeps and refuses.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"
PATH=$build:$PATH

verify() {
    openssl verify -x509_strict -CAfile tls/ca.pem "$@"
}

expect 0 seedbed-certificates tls --node 10.0.0.1,db.test,::1 --client alice
cksum tls/* >before
expect 0 seedbed-certificates tls --client alice --client bob --days 2
says '^kept tls/alice.pem'
cksum tls/* | grep -v bob | cmp - before
[ "$(stat -c %a tls/*.key | sort -u)" = 600 ] || fail "others can read a key"
for host in '-verify_ip 10.0.0.1' '-verify_ip ::1' '-verify_hostname db.test'; do
    # shellcheck disable=SC2086
    expect 0 verify -purpose sslserver $host tls/node-10.0.0.1.pem
done
expect 0 verify -purpose sslclient tls/node-10.0.0.1.pem tls/bob.pem
expect 2 verify -purpose sslserver tls/bob.pem
expect 1 openssl x509 -in tls/bob.pem -noout -subject -checkend 200000
says '^subject=CN ?= ?bob$'

for name in '' ca node-1 ../x a/CN=b "$(printf 'a\nb')"; do
    expect 254 seedbed-certificates tls --client "$name"
done
expect 254 seedbed-certificates tls --node
for hosts in 10.0.0.256 10.0.0.2:7001 db.test:1 10.0.0.1,new.test 10.0.0.1,::2; do
    expect 254 seedbed-certificates tls --node $hosts
done
expect 0 seedbed-certificates tls --node 10.0.0.1,db.test,::1
[ "$(find tls | wc -l)" = 9 ] || fail "left over: $(find tls)"
rm tls/alice.key
: >tls/bob.pem
expect 254 seedbed-certificates tls --client alice
expect 254 seedbed-certificates tls --client bob
for lost in ca.key ca.pem; do
    rm "tls/$lost"
    expect 254 seedbed-certificates tls --client carol
done
