#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# mycelium-broker with clients: limits, reloads, and a restart after a kill.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
export SEEDBED_BROKER=unix:broker.sock

# serve FILE [VARIABLE=VALUE]...
serve() {
    file=$1
    shift
    : >log1
    env "$@" "$build/mycelium-broker" --config "$file" 2>>log1 &
    echo $! >pid1
    logs 1 'ready'
}

# reload EDIT PATTERN
reload() {
    sed -i "$1" "$file"
    kill -HUP "$(cat pid1)"
    logs 1 "$2"
}

# queued MESSAGES: takes them from the topic execution.
queued() {
    expect 0 "$build/seedbed-sub" execution --raw --count $# --wait 30s
    [ "$(xargs <stdout)" = "$*" ] || fail "received $(cat stdout)"
}

export MYCELIUM_TOPICS__EXECUTION__VALIDATION=none
long=$(printf %016385d 0)
for example in broker.toml broker.yaml; do
    cat "$srcdir/nodes/broker/mycelium/$example" >$example
    serve $example
    [ "$(find . -type s -printf '%f %m')" = 'broker.sock 660' ] ||
        fail "sockets: $(ls -lR)"
    expect 255 timeout 30 "$build/mycelium-broker" --config $example
    grep -q '^mycelium-broker: .*broker.sock' stderr || fail "$(cat stderr)"
    expect 0 "$build/seedbed-pub" execution first
    expect 0 "$build/seedbed-pub" unlisted hello
    reload 's/16384/16385/; s/Queue/Ring/' \
        "kept all settings: $example:[0-9]*: topics.execution.routing: "
    expect 1 "$build/seedbed-pub" execution "$long"
    reload s/Ring/Queue/ "read $example again: 1 setting changed"
    expect 0 "$build/seedbed-pub" execution "$long"
    queued first "$long"
    stop 1
done

sed -i '/^durable = false/d' broker.toml
printf '%s\n' '[broker]' 'durable = true' '[node]' 'data = "data"' \
    'log_format = "json"' >>broker.toml
serve broker.toml MYCELIUM_NODE__LISTEN__HTTP=unix:http.sock
[ -S http.sock ] || fail "no socket for HTTP"
logs 1 '^{.*ready'
expect 0 "$build/seedbed-pub" execution kept --level synced
kill -9 "$(cat pid1)"
ends 1 137
serve broker.toml
queued kept
# The broker reads so many lines in several steps, and the log waits for the last.
seq -f 'topic.n%g.routing = "queue"' 2000 >rules
reload '/^durable = true/r rules' 'again: 2000 settings changed"'
reload '/n7\./d; s/n8\./m8./; /n9\./s/queue/fanout/' 'again: 4 settings changed"'
stop 1
