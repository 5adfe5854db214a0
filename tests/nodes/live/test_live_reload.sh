#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# SIGHUP: a live node reads its configuration file again. What can change does,
# all else is named, and a mistake changes nothing.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

# Sends SIGHUP and waits for the line that answers it.
reload() {
    kill -HUP $node
    answers "$1"
}

answers() {
    tries=0
    until grep -qE ": $1\$" log; do
        tries=$((tries + 1))
        [ $tries -lt 600 ] || fail "the log has no line '$1':
$(cat log)"
        sleep 0.05
    done
    : >log
}

config() {
    cat >node.conf <<CONFIG
self = 1
program = raft-kv
founding = auto
peer.1 = unix:peer
CONFIG
    cat >>node.conf
}

config <<CONFIG
data = data
listen.clients = unix:client
config.heartbeat = 50 ms
CONFIG
# The first signal comes while the node reads its file for the first time.
mv node.conf first.conf
mkfifo node.conf
"$build/seedbed-node" --config node.conf 2>>log &
node=$!
trap 'kill -9 $node 2>/dev/null || true; rm -rf "$folder"' EXIT
{
    kill -HUP $node
    cat first.conf
    mv first.conf node.conf
} >node.conf
answers 'read node.conf again: no setting changed'

reload 'read node.conf again: no setting changed'
sed -i 's/50 ms/45 ms/' node.conf
reload 'read node.conf again: 1 setting changed'
# Another thread reads a large file, and a further signal may come meanwhile.
cp node.conf small.conf
seq -f '# %g' 100000 >>node.conf
echo 'io_threads = 3' >>node.conf
reload 'kept all settings: node\.conf:100008: io_threads: .*'
sed -i '$d' node.conf
kill -HUP $node
sed -i 's/45 ms/44 ms/' node.conf
reload 'read node.conf again: 1 setting changed'
mv small.conf node.conf
# The cluster can grow, but a restart would refuse other founders.
expect 0 "$build/seedbed-kv" --connect unix:client --timeout 30000 --session put a b
echo 'peer.2 = unix:peer2' >>node.conf
reload 'node 2 is at unix:peer2'
echo 'config.founders = 2' >>node.conf
reload 'kept all settings: found 2 founders, .* it can never change, so correct config.founders.*'
sed -i '$d; s/self = 1/self = 2/' node.conf
reload 'kept all settings: found node 2 of 2, .*'
config <<CONFIG
data = other
listen.clients = unix:client
peer.2 = unix:moved
log_probes = yes
config.heartbeat = 40 ms
config.segment_size = 2 MiB
CONFIG
reload 'read node\.conf again: 2 settings changed; these keep their value until a restart: data peer\.2 config\.segment_size'
reload 'probe config 0 1'     # log_probes is on
echo 'config.heartbeat = 1 h' >>node.conf
reload 'kept all settings: node\.conf:11: config\.heartbeat: found the key twice, expected it once'
sed -i '$d; s/40 ms/900 ms/; s/log_probes = yes/log_probes = no/' node.conf
reload 'kept all settings: node\.conf:9: config\.heartbeat: more than half of the least election_timeout'
sed -i 's/900 ms/40 ms/; s/= no/= yes/' node.conf
reload 'probe config 0 1'     # and still is
rm node.conf
reload 'kept all settings: .*node\.conf.*'

# At the start it says the same.
cat >wrong.conf <<CONFIG
self = 1
program = raft-kv
data = wrong
peer.1 = unix:wrong
config.heartbeat = 3 s
CONFIG
expect 254 "$build/seedbed-node" --config wrong.conf
complains 'seedbed-node: wrong.conf:5: config.heartbeat: more than half of the least election_timeout'
sed -i 's/raft-kv/raft-kw/' wrong.conf
expect 254 "$build/seedbed-node" --config wrong.conf
grep -q '^seedbed-node: wrong\.conf:2: program: ' stderr ||
    fail "the program: $(cat stderr)"

# It works as before.
expect 0 "$build/seedbed-kv" --connect unix:client put colour green
kill $node
wait $node || fail "the node ended with $?"
