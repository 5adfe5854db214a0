#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A server that answers reads past the log keeps every invariant of Raft: only
# the clients' history can tell. And `seedbed check` as its users know it.
set -eu

srcdir=${srcdir:-.}
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
scenario=$srcdir/tests/scenarios/raft-chaos.yaml

fail() {
    echo "test_linear: $*"
    exit 1
}

# What a command ends with.
ends() {
    want=$1
    shift
    got=0
    "$@" >"$folder/said" 2>"$folder/wrong" || got=$?
    [ "$got" -eq "$want" ] || {
        cat "$folder/said" "$folder/wrong"
        fail "$* ended with $got, expected $want"
    }
}

line() {
    printf '{"process":%s,"type":"%s","f":"%s","key":"k","value":%s,"time":%s}\n' \
        "$@"
}

good() {
    line 0 invoke write 1 10
    line 0 ok write 1 20
    line 1 invoke read null 30
    line 1 ok read 1 40
}

bad() {
    good
    line 0 invoke write 2 50
    line 0 ok write 2 60
    line 1 invoke read null 70
    line 1 ok read 1 80
}

good >"$folder/good"
bad >"$folder/bad"
ends 0 ./seedbed check "$folder/good"
ends 0 ./seedbed check --quiet - <"$folder/good"
[ ! -s "$folder/said" ] || fail "--quiet said something"
ends 1 ./seedbed check "$folder/bad" --svg "$folder/bad.svg"
grep -q 'key "k" is not linearizable: the first 8 lines of .* are the shortest' \
    "$folder/said" || fail "$(cat "$folder/said")"
grep -q 'these 3 operations cannot be ordered' "$folder/said" ||
    fail "$(cat "$folder/said")"
grep -q 'state before the last return could be: 2$' "$folder/said" ||
    fail "$(cat "$folder/said")"
# An addition nobody answered may have happened by then, or not.
{
    line 1 invoke add 1 10
    line 1 info add 1 20
    line 2 invoke read null 30
    line 2 ok read 2 40
} >"$folder/open"
ends 1 ./seedbed check "$folder/open" --model counter
grep -q 'could be: 0, or what unfinished operations made of it$' \
    "$folder/said" || fail "$(cat "$folder/said")"
grep -q '^<svg .*width="900"' "$folder/bad.svg" || fail "no picture"
[ "$(grep -c '#c8463c' "$folder/bad.svg")" -eq 3 ] ||
    fail "not three red bars in the picture"
grep -q '>10 ns<' "$folder/bad.svg" || fail "no times in the picture"
# Short operations in a row: what each did is there to be read.
{
    for i in 1 2 3 4 5 6; do
        line 0 invoke write "\"a value, number $i\"" "$((i * 10))"
        line 0 ok write "\"a value, number $i\"" "$((i * 10 + 5))"
    done
    line 1 invoke read null 90000
    line 1 ok read '"a value, number 1"' 90005
} >"$folder/short"
ends 1 ./seedbed check "$folder/short" --svg "$folder/short.svg"
for i in 1 2 3 4 5 6; do
    grep -q ">write &quot;a value, number $i&quot;<" "$folder/short.svg" ||
        fail "the picture does not say what was written, $i"
done
ends 1 ./seedbed check "$folder/bad" --json
grep -q '"prefix_lines" : 8' "$folder/said" || fail "$(cat "$folder/said")"
ends 1 ./seedbed check "$folder/bad" --model register
ends 1 ./seedbed check "$folder/bad" --model kv-whole
ends 2 ./seedbed check "$folder/bad" --memory-limit "1 B"
ends 2 ./seedbed check "$folder/bad" --time-limit "0 ns" --json
grep -q '"verdict" : "unknown"' "$folder/said" || fail "$(cat "$folder/said")"

# What is wrong is said in one line.
mistake() {
    ends 254 ./seedbed check "$@"
    [ "$(wc -l <"$folder/wrong")" -eq 1 ] || fail "$(cat "$folder/wrong")"
}
mistake "$folder/none"
mistake "$folder/good" --model queue
grep -q "good:1: model queue cannot do \"write\" with this value; expected" \
    "$folder/wrong" || fail "$(cat "$folder/wrong")"
mistake "$folder/good" --model nothing
mistake "$folder/good" --model ./nothing.so
mistake "$folder/good" --model ./
grep -q "cannot load \./: not a regular file$" "$folder/wrong" ||
    fail "$(cat "$folder/wrong")"
mistake "$folder/good" --time-limit soon
mistake "$folder/good" --memory-limit much
sed 3d "$folder/good" >"$folder/broken"
mistake "$folder/broken"
grep -q 'broken:3: process 1 has nothing under way' "$folder/wrong" ||
    fail "$(cat "$folder/wrong")"
echo '{' >>"$folder/broken"
sed 3d "$folder/broken" >"$folder/torn"
mistake "$folder/torn"
grep -q 'torn:3: column 2' "$folder/wrong" || fail "$(cat "$folder/wrong")"

# As Jepsen writes it: members in its order, a nemesis that says anything, keys
# in the values, and values that are neither numbers nor text.
jepsen() {
    cat <<END
{"index":0,"time":1,"type":"invoke","process":0,"f":"write","value":[7,true]}
{"index":1,"time":2,"type":"info","value":["n1",{"n2":["n3"]}],"f":"start-partition","process":"nemesis"}
{"index":2,"time":3,"type":"ok","process":0,"f":"write","value":[7,true]}
{"index":3,"time":4,"type":"invoke","process":1,"f":"cas","value":[7,[true,1.5]]}
{"index":4,"time":5,"type":"info","process":1,"f":"cas","value":[7,[true,1.5]],"error":["timeout",null]}
{"index":5,"time":6,"type":"invoke","process":5,"f":"read","value":[7,null]}
{"index":6,"time":7,"type":"ok","process":5,"f":"read","value":[7,$1]}
{"index":7,"time":8,"type":"invoke","process":5,"f":"read","value":[8,null]}
{"index":8,"time":9,"type":"ok","process":5,"f":"read","value":[8,null]}
END
}
for value in true 1.5; do
    jepsen "$value" >"$folder/jepsen"
    ends 0 ./seedbed check --model cas-register --independent "$folder/jepsen"
done
for value in false 1.25 '"true"' null; do
    jepsen "$value" >"$folder/jepsen"
    ends 1 ./seedbed check --model cas-register --independent "$folder/jepsen"
    grep -q 'key 7 is not linearizable: the first 7 lines' "$folder/said" ||
        fail "$(cat "$folder/said")"
done

# A model of one's own, out of the tree but for where it is.
ends 0 ./seedbed check --model tests/sim/linearizability/linear_lock.so - <<LOCKS
$(line 0 invoke lock null 1)
$(line 0 ok lock null 2)
$(line 1 invoke lock null 3)
$(line 0 invoke unlock null 4)
$(line 0 ok unlock null 5)
$(line 1 ok lock null 6)
LOCKS
# One that ends the process has not judged anything.
export UNSTEADY_LOAD=1
mistake "$folder/good" --model tests/helpers/unsteady.so
unset UNSTEADY_LOAD
grep -q 'unsteady.so ended its process with status 0$' "$folder/wrong" ||
    fail "$(cat "$folder/wrong")"
ends 1 ./seedbed check --model tests/sim/linearizability/linear_lock.so - <<LOCKS
$(line 0 invoke lock null 1)
$(line 0 ok lock null 2)
$(line 1 invoke lock null 3)
$(line 1 ok lock null 6)
LOCKS

# A run's own history, checked again.
ends 0 ./seedbed run "$scenario" --seed 1 --out "$folder/run" --quiet
ends 0 ./seedbed check "$folder/run/history.jsonl"
[ ! -e "$folder/run/linearizability.svg" ] || fail "a picture of nothing"

# There a process ends with an info, as Jepsen's tools demand. Checkers know the
# client that goes on as another one; older histories have its first number.
awk -F '[:,]' '$4 == "\"info\"" { left[$2] = 1; infos++; next }
    left[$2] { print "process " $2 " goes on"; bad = 1 }
    END { exit bad || infos == 0 }' "$folder/run/history.jsonl" ||
    fail "an info ends no process, or there is none"
{
    line 3 invoke write 1 1
    line 3 info write 1 2
    line 100000003 invoke write 2 3
    line 100000003 ok write 2 4
    line 100000003 invoke read null 5
    line 100000003 ok read 3 6
    line 100000004 invoke read null 7
    line 100000004 ok read 2 8
} >"$folder/new"
sed 's/100000003/3/' "$folder/new" >"$folder/old"
for age in new old; do
    ends 1 ./seedbed check "$folder/$age" --svg "$folder/$age.svg"
done
cmp "$folder/old.svg" "$folder/new.svg" || fail "one client became two"
grep -q 'process 3' "$folder/new.svg" || fail "the client is not drawn"

# With this many clients, only the order of the log gives a verdict in time.
ends 0 ./seedbed run "$scenario" --seed 1 --no-out \
    --set clients.0.count=40 --set expect.linearizable=true
