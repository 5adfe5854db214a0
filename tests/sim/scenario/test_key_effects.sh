#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each key for network, disk, clock and CPU, and each netem word, is set alone.
# It must change the run, or seedbed must say why it cannot.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"
echo '{duration: 1 s, clients: [{rate: 50/s}]}' >bare.yaml

# Prints the digest, and the metrics that only labels change.
outcome() {
    "$seedbed" run bare.yaml --seed 1 --no-out --json "$@" >run.json 2>stderr || :
    grep -E '"(digest|cross_.*)"' run.json || :
}

# pattern: a warning or the missing evidence of the last run begins with it.
explains() {
    grep -q "warning: $1" stderr ||
        { grep -q '^  "verdict" : "unknown"' run.json && grep -q "\" : \"$1" run.json; }
}
bare=$(outcome)
[ ! -s stderr ] || fail "the bare run says: $(cat stderr)"

# key, value
try() {
    found=$(outcome --set "$1=$2")
    if [ -z "$found" ]; then
        grep -q 'a key for Linux programs' stderr || fail "$(cat stderr)"
    elif [ "$found" = "$bare" ]; then
        explains "${1%.*}.*${1##*.}" || fail "$1=$2 is silently ignored"
    elif grep -E '(no|without) effect' run.json >>stderr || grep -q effect stderr; then
        fail "$1=$2 changes the run, but: $(cat stderr)"
    fi
}

# The keys from nodes.regions on describe the machine, not its program.
"$seedbed" list keys --json | sed -nE 's/^ *"(key|example)" : "(.*)",$/\2/p' |
    sed 's/\\"/"/g' | paste - - | sed -nE '/^nodes.regions/,/^clients/{/^(nodes.groups|clients|network.rules\[)/!p;}
        /^nodes.cpus/p; /^clients...region/,/^clients...on/s/\[\]/.0/p' >table
[ "$(wc -l <table)" -gt 30 ] || fail "keys are missing: $(cat table)"
while read -r key value; do
    case $key in # These examples are too mild.
    network.floor) value='1 ms' ;;
    disk.size) value='1 KiB' ;;
    network.stream.buffer | network.stream.read) value='1 B' ;;
    clients.0.on | nodes.inbox | network.stream.datagrams) continue ;; # see their own tests
    nodes.regions | network.regions) sed -i 's/{rate/{region: none, rate/' bare.yaml ;;
    esac
    try "$key" "$value"
    sed -i 's/region: none, //' bare.yaml
done <table

outcome --set network.links=x
words=$(sed 's/.*expected one of//; s/,//g' stderr)
for word in $words; do
    case $word in
    delay) value=1ms ;;
    rate) value=1mbit ;;
    limit | mtu) value=100 ;;
    limit-bytes) value=1kb ;;
    *) value=10% ;;
    esac
    try network.links "$word $value"
    try network.rules "[{netem: $word $value}]"
done
try network.links 'delay 5us'
try network.rules '[{to: rest, netem: delay 1ms}]'

# pattern, then options
warns() {
    pattern=$1
    shift
    outcome "$@" >stdout
    explains "$pattern" || fail "no explanation with $*: $(cat stderr)"
}
warns 'network.links has a distribution' --set 'network.links=delay 1ms distribution normal'
warns 'nodes.zones has more names' --set 'nodes.zones=[a, b, c, d, e, f]'
warns 'clients.0 does not share' --set clients.0.on=n1 --set nodes.uplink=1Mbit
warns 'clients.0 does not share the downlink' --set clients.0.on=n1 --set nodes.downlink=1Mbit
warns 'network.rules.0 has no effect' --set 'network={topology: multi-hop line, rules: [{from: n1, to: n3, netem: loss 1%}]}'
echo 'nodes: {groups: [{count: 2, script: x = 1, disk: {sync: 5 ms}}]}' >bare.yaml
warns 'disk.sync has no effect'
warns 'network.rules.0 depends on the leader' --set 'network.rules=[{from: leader, netem: loss 1%}]'
echo 'nodes: {count: 1, command: "true"}' >bare.yaml
warns 'network.stream.buffer does not bind' --set network.stream.buffer=1KiB
