#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Rules on live nodes: Unix users and groups, certificates, SIGHUP, the audit
# lines, and what the tools say.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
sh "$srcdir/tests/nodes/live/certificates.sh"
openssl req -x509 -noenc -newkey ed25519 -subj /CN=loose -keyout loose.key \
    -out loose.pem -CA ca.pem -CAkey ca.key 2>/dev/null
me=user:$(id -u) other=user:$(($(id -u) + 1)) reloads=0

# write LINE...: the file of a single node that runs $program.
write() {
    printf '%s\n' 'self = 1' "program = $program" "data = data-${program##*/}" \
        'founding = auto' 'founding_wait = 0 s' 'listen.clients = unix:client1' \
        'listen.clients = tls:127.0.0.1:0' 'tls.certificate = node.pem' \
        'tls.key = node.key' 'tls.ca = ca.pem' "$@" >conf1
}

reload() {
    write "$@"
    reloads=$((reloads + 1))
    kill -HUP "$(cat pid1)"
    for _ in $(seq 1200); do
        [ "$(grep -c 'read conf1 again\|kept all' log1)" != $reloads ] || return 0
        sleep 0.05
    done
    fail "no reload: $(cat log1)"
}

begin() {
    program=$1 reloads=0
    shift
    write "$@"
    launch
}

# tool NAME ARGUMENT...
tool() {
    own=$1
    shift
    timeout 300 "$build/seedbed-$own" --connect unix:client1 --timeout 120s "$@"
}

denied() {
    case ${2:-} in pub | sub) expect 1 "$@" ;; *) expect 3 "$@" ;; esac
    [ "$(wc -l <"$folder/stderr")" = 1 ] && grep -q 'permission denied' "$folder/stderr" ||
        fail "$*: $(cat "$folder/stderr")"
}

because() {
    grep -q "$1" "$folder/stderr" || fail "expected $1: $(cat "$folder/stderr")"
}

# wrong TEXT: the node refuses a file that ends with TEXT, and names that line.
wrong() {
    write "$(printf %b "$1")"
    expect 254 timeout 20 "$build/seedbed-node" --config conf1
    grep -q 'conf1:11: permit: found' "$folder/stderr" || fail "$1: $(cat "$folder/stderr")"
}

# audited COUNT PATTERN
audited() {
    [ "$(grep -c "audit: allowed .*$2" log1)" = "$1" ] || fail "expected $1 of $2: $(cat log1)"
}

# metrics STATUS: the answer to a client with the certificate "client".
metrics() {
    printf 'GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' |
        timeout 60 openssl s_client -quiet -connect "$(address HTTP)" \
            -cert client.pem -key client.key >page 2>/dev/null || :
    grep -q "^HTTP/1.1 $1" page || fail "expected $1: $(head -n 1 page)"
}

address() {
    sed -n "s/.*listening for $1 .*tls:.*[: ]/127.0.0.1:/p" log1
}

with_tls() {
    kv --connect "tls:$(address clients)" --tls-ca ca.pem \
        --tls-cert "$who.pem" --tls-key "$who.key" "$@"
}

program=raft-kv
for text in 'permit = anyone read #team/' '# rules\rpermit = anyone read\r' \
    'permit = anyone read app/*' 'permit = anyone read write' 'permit = anyone read ,write' \
    'permit = anyone administer app/' 'permit = anyone monitor app/'; do
    wrong "$text"
done
program=cluster
wrong 'permit = anyone read,run app/'
program=platform
wrong 'permit = anyone read nosuch.'
program=broker
for scope in red. a..b 'a.>.b' a/g/h /g; do
    wrong "permit = anyone read $scope"
done
write 'permit = certificate:a all'
sed -i '/tls/d' conf1
expect 254 timeout 20 "$build/seedbed-node" --config conf1

# `monitor` allows the metrics, and nothing else.
for name in raft-kv broker platform; do
    begin $name 'listen.http = tls:127.0.0.1:0' "permit = $me monitor # a comment"
    metrics 403
    case $name in
    raft-kv) denied kv members ;;
    broker) denied tool sub a ;;
    platform) denied tool call registry.list ;;
    esac
    reload 'listen.http = tls:127.0.0.1:0' 'permit = certificate:client monitor'
    metrics 200
    stop 1
    rm -r "data-$name"
done

begin raft-kv 'peer.1 = tls:127.0.0.1:0' "permit = $me write app/" \
    "permit = group:$(id -g) read app/a" "permit = $other all" \
    'permit = certificate:client read'
expect 0 kv --session put app/a 1
expect 0 kv cas app/a 1 2
denied kv cas app/b 1 2
denied kv --session put secret 1
because "needs 'write' for 'secret'"
denied kv transfer 1
denied kv remove 1
logs 1 'audit: refused .*: remove node 1$'
denied kv bench --ops 1
logs 1 "audit: refused user:.*: put secret$"
[ "$(grep -c 'put secret' log1)" = 1 ] || fail "the tool has tried again"
who=client
expect 0 with_tls get app/a
denied with_tls --session put app/a 3
logs 1 'audit: refused certificate:client (tls:.*): open a session'
who=loose
denied with_tls get app/a
! grep warning log1 || fail "it warns of a safe file"

# The certificate of a client is not that of a peer, even without a purpose.
perl -e 'print pack "a4 C2 n N3 n2", "SBLV", 1, 1, 0, 2, 1, 0, 1, 2' |
    timeout 60 openssl s_client -quiet -connect "$(address peers)" \
        -cert loose.pem -key loose.key >/dev/null 2>&1 || :
logs 1 'its certificate has no IP address'

reload 'peer.1 = tls:127.0.0.1:0' "permit = $me al"
logs 1 "kept all settings: conf1:12: permit: found 'al'"
reload 'peer.1 = tls:127.0.0.1:0' "permit = $me run app/" "permit = $me all"
logs 1 "kept all settings: conf1:12: permit: found 'app/'"
denied kv get secret
reload 'peer.1 = tls:127.0.0.1:0' "permit = $me administer"
expect 0 kv transfer 1
logs 1 'audit: allowed user:.*: transfer leadership 1'
# A flood: 5000 requests for the key "k", whose answers are all read. They leave
# at once, because the log takes more lines with each second.
perl -MIO::Socket::UNIX -e '$node = IO::Socket::UNIX->new("client1");
    print $node pack("N/a", "\x1a\x01k") x 5000;
    for (1 .. 5000) { read $node, $size, 4; read $node, $_, unpack "N", $size }'
logs 1 'audit: left out a line'
[ "$(wc -l <log1)" -lt 1000 ] || fail "a flood fills the log"
stop 1

# A node starts with a tls.ca that lets nobody in, but does not change to one.
mv ca.pem root.pem && cp client.pem ca.pem
begin raft-kv
logs 1 'tls.ca has no root authority'
who=client
for file in root.pem client.pem; do
    cp $file ca.pem && reload
    expect 0 with_tls --tls-ca root.pem get app/a
done
logs 1 'kept all settings: conf1:10: tls.ca: .* root authority'
mv root.pem ca.pem
stop 1

# A subscription ends with its permission, and outlives other changes.
begin broker "permit = $me read,write a.>"
tool sub 'a.*' >messages 2>notices &
subscriber=$!
denied tool sub '>'
denied tool sub --topics
because 'name a pattern'
denied tool pub b.c text
denied tool sub a.b --delete-group g
reload "permit = $me read,write a.>" "permit = $other all"
logs 1 'took new rules, and reset 0 clients'
until [ -s messages ]; do
    kill -0 $subscriber || fail "$(cat notices)"
    expect 0 tool pub a.b text
done
reload "permit = $me write a.>"
expect 1 wait $subscriber
grep -q 'permission denied' notices || fail "$(cat notices)"
reload "permit = $me all"
expect 1 tool sub nosuch --purge
expect 0 tool sub a.b --purge
audited 1 'purge topic'
reload "permit = $other all"
denied tool pub a.b text
! grep 'permission denied' log1 || fail "a refusal is logged beyond the limit"
stop 1

begin cluster 'peer.1 = unix:peer1' 'config.run_tasks = yes' "permit = $me read"
denied tool cluster submit true
because "needs 'run'$"
logs 1 'audit: refused .* to submit tasks'
denied tool cluster drain 1
reload 'peer.1 = unix:peer1' 'config.run_tasks = yes' "permit = $me run"
expect 0 tool cluster submit --env PW=secret --wait echo hello
says hello
audited 0 session
audited 1 'user:.*: submit (tasks), created 1$'
expect 0 tool cluster submit --delay 1h true
expect 0 tool cluster cancel 2
expect 1 tool cluster cancel 99
audited 1 'user:.*: cancel'
tool cluster tasks 1 | grep -q PW=secret || fail "run does not see the value"
denied tool cluster drain 1
denied kv get key
reload 'peer.1 = unix:peer1' 'config.run_tasks = yes' "permit = $me read"
tool cluster tasks 1 | grep -q 'PW=(hidden)' || fail "read sees the value"
! tool cluster --json tasks | grep secret || fail "read sees the value"
reload 'peer.1 = unix:peer1' 'config.run_tasks = yes' "permit = $me administer"
expect 0 tool cluster cordon --wait 1
audited 1 cordon
stop 1

# Without a leader, nothing is carried out.
rm -r data-cluster
begin cluster 'peer.1 = unix:peer1' 'peer.2 = unix:peer2' "permit = $me all"
expect 3 tool cluster --timeout 1000 cordon 1
audited 0 cordon
stop 1

begin platform 'listen.http = tcp:127.0.0.1:0' "permit = $me read registry."
expect 0 tool call registry.list
denied tool call registry.leave
because "has none of 'write', "
denied tool call --csv registry.names
reload 'listen.http = tcp:127.0.0.1:0' "permit = $me all events." "permit = $me all cluster."
denied tool call cluster.watch '{"pattern": "config.>"}'
because "needs 'read' without a scope"
denied tool call events.receive '{"name": "s"}'
denied tool call --csv economics.accounts
reload 'listen.http = tcp:127.0.0.1:0' "permit = $me administer"
expect 0 tool call --csv registry.names
expect 1 tool call --csv registry.nosuch
audited 1 cluster.export
expect 0 tool call experiments.assignments '{"node": "a"}'
audited 0 experiments
! grep warning log1 || fail "it warns of a safe file"
reload 'listen.http = tcp:127.0.0.1:0'
logs 1 'no permit line is left'
logs 1 'warning: every user of this machine .* can administer this node'
stop 1

# A service that knows nothing of rules has them. Other programs are refused.
begin "$build/tests/nodes/service/team.so" "permit = $me read"
denied kv transfer 1
stop 1
begin echo
reload 'permit = anyone all'
logs 1 'took new rules'
reload 'permit = anyone read'
logs 1 'kept all settings: .* does not check permissions'
stop 1
task 1 254
# The refusal comes before the node opens an address.
write 'listen.clients = tcp:192.0.2.1:7400'
task 1 254
complains "seedbed-node: conf1: permit: the program echo serves anyone who reaches \
tcp:192.0.2.1:7400; add 'permit = anyone all', or use tls.ca"
program=cluster
write 'peer.1 = tcp:192.0.2.1:7300'
task 1 254
complains "seedbed-node: conf1: trust_peers: anyone who reaches tcp:192.0.2.1:7300 can run \
commands; use tls: with tls.ca, or add 'trust_peers = on'"
