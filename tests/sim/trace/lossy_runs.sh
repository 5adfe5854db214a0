# shellcheck shell=sh disable=SC2154  # sourced after command.sh
# SPDX-License-Identifier: Apache-2.0
# Runs that lose messages in different ways, for the tests of traces and captures.

# name, options: makes the run folder $run.
lossy_run() {
    run=$folder/$1 kind=$1
    shift
    case $kind in
    chaos | regions) set -- "$scenarios/raft-$kind.yaml" --seed 3 --set duration=3s "$@" ;;
    partition) set -- "$scenarios/raft-partition.yaml" --seed 7 --set duration=8s "$@" ;;
    # Lost messages of several fragments, and lost segments.
    streams) set -- "$scenarios/raft-streams.yaml" --seed 3 --set duration=1s \
        --set network.links.loss=3% --set network.links.rate=80mbit \
        --set 'faults.timed=[{at: 800 ms, kind: partition, nodes: followers}]' --set clients.0.stop=500ms \
        --set clients.0.value_size='100 KiB' --set clients.1.value_size='2..20 KiB' "$@" ;;
    # Clients try to connect to nodes that are down.
    killed) set -- "$scenarios/raft-steady.yaml" --seed 1 --set duration=4s --set 'expect={}' \
        --set 'faults.timed=[{at: 1 s, kind: crash, nodes: majority, for: 2 s}]' "$@" ;;
    esac
    "$seedbed" run "$@" --quiet --out "$run" || [ $? -le 2 ] || fail "$kind: no run"
}

# name, file: a number of run.json
number() {
    awk -F '[:,]' -v name="\"$1\"" '$1 ~ name" *$" { print $2 + 0; exit }' "$2"
}

same() {
    [ "$2" = "$3" ] || fail "$1: found $2, expected $3"
}
