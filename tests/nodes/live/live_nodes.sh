# shellcheck shell=sh disable=SC2154 # sourced after command.sh
# SPDX-License-Identifier: Apache-2.0
# Starts and stops live nodes of raft-kv on Unix sockets.
cd "$folder" || exit

trap 'kill -9 $(cat pid?) 2>/dev/null || true; wait; rm -rf "$folder"' EXIT
SEEDBED_KV=unix:client1,unix:client2,unix:client3,unix:client4,unix:client5,unix:client6
export SEEDBED_KV

kv() {
    "$build/seedbed-kv" --timeout 120000 "$@"
}

# configure NODE [EDIT]: writes its file, with $peers peer lines. EDIT changes it,
# with sed. Only the program cluster waits for --found, unless EDIT has a line
# or a comment `founding`.
configure() {
    {
        printf '%s\n' "self = $1" 'program = raft-kv' "data = data$1" \
            "listen.clients = unix:client$1" 'config.segment_size = 4 KiB' \
            'config.snapshot_threshold = 100' 'config.snapshot_trailing = 10'
        seq "$peers" | sed 's/.*/peer.& = unix:peer&/'
    } | sed "${2:-}" >"conf$1"
    grep -q '^founding =\|^# founding\|^program = cluster' "conf$1" || echo 'founding = auto' >>"conf$1"
}

# start NODE [EDIT]: configures and starts it.
start() {
    configure "$@"
    : >"log$1"
    "$build/seedbed-node" --config "conf$1" 2>>"log$1" &
    echo $! >"pid$1"
    logs "$1" 'started: '
}

# module NAME [LINE]...: writes the file of a single node that runs
# tests/nodes/NAME.so.
module() {
    printf '%s\n' 'self = 1' "program = $build/tests/nodes/$1.so" \
        'data = data1' 'peer.1 = unix:peer1' 'founding = auto' >conf1
    shift
    printf '%s\n' "$@" >>conf1
}

# launch [VARIABLE=VALUE]...: starts that node.
launch() {
    : >log1
    env "$@" "$build/seedbed-node" --config conf1 2>>log1 &
    echo $! >pid1
    logs 1 'started: '
}

# logs NODE PATTERN: waits for such a line.
logs() {
    for _ in $(seq 2400); do
        ! grep -q "$2" "log$1" || return 0
        sleep 0.05
    done
    fail "node $1 does not say '$2': $(tail -n 15 log?)"
}

# ends NODE CODE
ends() {
    expect "$2" wait "$(cat "pid$1")"
    rm "pid$1"
}

stop() {
    for node; do
        kill "$(cat "pid$node")"
        ends "$node" 0
    done
}

# task NODE CODE [OPTION]: runs seedbed-node with its file, until it ends.
task() {
    expect "$2" timeout 120 "$build/seedbed-node" --config "conf$1" ${3:+"$3"}
}

no_leader() {
    expect 3 kv --timeout 1000 get colour
}

has_colour() {
    expect 0 kv get colour
    says '^green$'
}
