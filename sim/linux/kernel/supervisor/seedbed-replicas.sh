#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs a command for each node, until all print the same rows. docs/test/workloads.md describes it.
# A summary shows the last eight lines, and the last one names the kind of failure.
quit() { echo "seedbed-replicas: $2" >&2 && exit "$1"; }
template=$1 patience=${PATIENCE:-20}
case $template in *'{node}'*) shift ;; *) quit 2 "expected one quoted command with {node}" ;; esac
case $patience in *[!0-9]* | 0*) quit 2 "expected a number of seconds in PATIENCE, such as 20" ;; esac
if [ $# = 0 ]; then
    while [ $# -lt "$NODE_COUNT" ]; do set -- "$@" "n$(($# + 1))"; done
fi
[ $# -ge 2 ] || quit 2 "nothing was compared: there is only one replica"
rows=$(mktemp -d) || exit

# Prints the first row in which node $1 differs from node $2, and two rows that only $1 has.
describe() {
    awk -v node="$1" 'FILENAME == ARGV[1] { other[++others] = $0; has[$0]; next }
        { own[++count] = $0 }
        !($0 in has) && shown++ < 2 { only = only "\nonly on " node ": " $0 }
        END { for (i = 1; i <= count && i <= others && own[i] "" == other[i] ""; i++) {}
              print node " has " count + 0 " rows; row " i ": " (i > count ? "none" : own[i]) only }' "$rows/$2" "$rows/$1"
}

# Returns 0 if adding rows to node $1 can give those of node $2. Only sorted rows get new ones before their end.
is_behind() {
    LC_ALL=C awk 'FILENAME == ARGV[1] { short[++count] = $0; next }
        FNR > 1 && $0 "" < last { unsorted = 1 }
        { last = $0 "" }
        found < count && last == short[found + 1] "" && ++found < FNR { gap = 1 }
        END { exit found < count || gap && unsorted }' "$rows/$1" "$rows/$2"
}

# Returns 0 if the nodes agree. Otherwise sets `why`, and prints the details.
compare() {
    why="a replica does not answer" longest=$1 answered='' odd=''
    for node; do
        timeout -s KILL 10 sh -c "$(printf '%s\n' "$template" | sed "s/{node}/$node/g")" >"$rows/$node" ||
            { echo "$node: the command ended with status $?" && break; }
        [ "$(grep -c '' "$rows/$node")" -le "$(grep -c '' "$rows/$longest")" ] || longest=$node
        answered="$answered $node"
    done
    for node in $answered; do
        ! cmp -s "$rows/$node" "$rows/$longest" || continue
        odd=$node why="a replica stays behind"
        is_behind "$node" "$longest" || { why="the replicas have diverged" && break; }
    done
    [ -z "$odd" ] || { describe "$odd" "$longest"; describe "$longest" "$odd"; return 1; }
    [ "$answered" = " $*" ] || return 1
    why="nothing was compared: the command prints no row for any replica"
    grep -q '[^[:space:]]' "$rows/$1"
}

end=$(($(date +%s) + patience))
until compare "$@" >"$rows/.details" 2>&1; do
    [ "$(date +%s)" -le "$end" ] || { cat "$rows/.details" >&2; quit 1 "$why"; }
    sleep 1
done
echo "$# replicas agree on $(grep -c '' "$rows/$1") rows; the first: $(head -n 1 "$rows/$1")"
