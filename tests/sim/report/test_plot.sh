#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Pictures of runs made by hand: all of them there, not empty, the same twice,
# also without operations, without faults, with one node and with fifty.
set -eu

srcdir=${srcdir:-.}
SEEDBED_PLOTS=$(cd "$srcdir/plots" && pwd)
export SEEDBED_PLOTS
make_run=$(pwd)/tests/helpers/make_run
. "${srcdir:-.}/tests/helpers/skip.sh"
requires gnuplot

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

fail() {
    echo "test_plot: $*" >&2
    exit 1
}

# name, nodes, clients, seconds, faults
draw() {
    mkdir "$folder/$1"
    "$make_run" "$folder/$1" "$2" "$3" "$4" "$5" 1 >/dev/null ||
        fail "$1: no pictures"
    for picture in roles latency rate; do
        if [ "$3" -eq 0 ] && [ $picture != roles ]; then
            [ ! -e "$folder/$1/$picture.svg" ] || fail "$1: an empty $picture.svg"
            continue
        fi
        for format in svg png; do
            file=$folder/$1/$picture.$format
            [ -s "$file" ] || fail "$1: no $picture.$format"
        done
        grep -q 'made-up_run, seed 7' "$folder/$1/$picture.svg" ||
            fail "$1: $picture.svg has no title"
        grep -q 'virtual time (s)' "$folder/$1/$picture.svg" ||
            fail "$1: $picture.svg has no unit"
    done
    if find "$folder/$1" -name '*partial*' | grep -q .; then
        fail "$1: something is left over"
    fi
}

draw plain 5 2 3 1
draw again 5 2 3 1
draw alone 1 0 1 0
draw idle 3 0 1 1
draw calm 3 2 1 0
draw many 50 2 2 1
for picture in roles.svg roles.png latency.svg latency.png rate.svg rate.png; do
    cmp "$folder/plain/$picture" "$folder/again/$picture" ||
        fail "$picture is not the same twice"
done
grep -q 'term 2' "$folder/plain/roles.svg" || fail "no term in roles.svg"
grep -q 'partition' "$folder/plain/rate.svg" || fail "no fault in rate.svg"
# ok, failed and no answer are lines, not areas.
for colour in '0,114,178' '213,94,0' '230,159,0'; do
    tr -d ' ' <"$folder/plain/rate.svg" | grep -q "stroke='rgb($colour)'" ||
        fail "rate.svg has no line of the colour $colour"
done
grep -q '42 others' "$folder/many/roles.svg" || fail "many: no row for the others"

# Patterns over a log may give no term.
sed -i -E '2,$s/^([0-9]+,[0-9]+),[0-9]+/\1,0/' "$folder/again/roles.csv"
./seedbed plot "$folder/again" >/dev/null
! grep -q 'term 0' "$folder/again/roles.svg" || fail "roles.svg shows an unknown term"

# Each node that a fault hits has a mark in the colour of the fault.
marks() {
    printf 'line,kind,start_ns,end_ns,whom,package\n%s\n' \
        "1,partition,100000000,500000000,$1,partition" >"$folder/again/faults.csv"
    ./seedbed plot "$folder/again" >/dev/null || fail "$1: no pictures"
    tr -d ' ' <"$folder/again/roles.svg" | grep -c "fill='rgb(204,121,167)'"
}
[ "$(marks 'n1 | n2 n3 | n4 n5')" -eq $(($(marks 'n1 (not among n2 n3)') + 2)) ] ||
    fail "roles.svg does not mark the nodes of a partition"

# Latencies of 3 and 300 ms: the numbers of the axis are far enough apart for
# their text.
mkdir "$folder/decades"
cp "$folder/calm"/*.csv "$folder/calm/run.json" "$folder/decades"
printf '%s\n' "$(head -n 1 "$folder/calm/operations.csv")" \
    100000000,103000000,1,0,4 200000000,500000000,1,0,4 \
    >"$folder/decades/operations.csv"
./seedbed plot "$folder/decades" >/dev/null || fail "decades: no pictures"
numbers=$(grep -oE '>(<tspan[^>]*>)? *[0-9]+ *<' "$folder/decades/latency.svg" |
    tr -dc '0-9\n' | head -n 8 | paste -sd ' ')
[ "$numbers" = "2 5 10 20 50 100 200 500" ] ||
    fail "decades: the axis has the numbers $numbers"

# An operation that is open for long does not change the axis.
axis() {
    grep -oE '>(<tspan[^>]*>)? *[0-9]+ *<' "$folder/decades/latency.svg" |
        tr -dc '0-9\n' | paste -sd ' '
}
before=$(axis)
echo 1000,900000000000,0,0,5, >>"$folder/decades/operations.csv"
./seedbed plot "$folder/decades" >/dev/null || fail "open: no pictures"
[ "$(axis)" = "$before" ] || fail "open: the axis has the numbers $(axis)"
grep -q 'off the scale' "$folder/decades/latency.svg" || fail "open: no word"

# Each region has a line. The lines place operations at their beginning: these
# begin in one interval of 20 ms and end in others.
printf '%s\n' invoke_ns,end_ns,outcome,operation,process,region \
    100000000,200000000,1,0,4,east 110000000,410000000,1,0,5,east \
    100000000,107000000,1,0,6,west 100000000,900000000,3,0,7,west \
    >"$folder/decades/operations.csv"
cp -r "$SEEDBED_PLOTS" "$folder/scripts"
chmod -R u+w "$folder/scripts"
echo 'system "cp latency.lines.partial lines"' >>"$folder/scripts/latency.gp"
SEEDBED_PLOTS=$folder/scripts ./seedbed plot "$folder/decades" >/dev/null
[ "$(grep -v NaN "$folder/decades/lines" | cut -d, -f1-3 | paste -sd ' ')" = \
    '"east",0.1,200 "east",0.12,200 "west",0.1,7 "west",0.12,7' ] ||
    fail "regions: $(grep -v NaN "$folder/decades/lines")"
grep -q 'p50, west' "$folder/decades/latency.svg" || fail "regions: no name"

# What is no run, or not all of one, is the user's mistake: one line, and no
# picture. file, what is in it (nothing: there is none), what is said
while IFS='|' read -r file text line; do
    rm -rf "$folder/odd"
    mkdir "$folder/odd"
    cp "$folder/plain"/*.csv "$folder/plain/run.json" "$folder/odd"
    rm "$folder/odd/$file"
    [ -z "$text" ] || printf '%b\n' "$text" >"$folder/odd/$file"
    got=0
    ./seedbed plot "$folder/odd" >"$folder/stdout" 2>"$folder/error" || got=$?
    [ "$got" -eq 254 ] || fail "$file '$text': exit code $got"
    [ "$(wc -l <"$folder/error")" -eq 1 ] || fail "$file: not one line"
    grep -qF "$line" "$folder/error" || fail "$file: $(cat "$folder/error")"
    [ ! -s "$folder/stdout" ] || fail "$file: something on stdout"
    [ ! -e "$folder/odd/roles.svg" ] || fail "$file: a picture"
done <<'EOF'
run.json||odd: found no run.json in it, expected a run folder
run.json|[]|odd/run.json: found no JSON object, expected one
run.json| |odd/run.json: found no JSON object, expected one
run.json|{|odd/run.json:1:1: Parse error
metrics.csv||odd/metrics.csv
metrics.csv|x,y|odd/metrics.csv: found other columns, expected at_ns,ok,fail
roles.csv||odd/roles.csv: cannot open: No such file or directory
roles.csv|x,y|odd/roles.csv: found other columns, expected node,role,term
faults.csv|x,y|odd/faults.csv: found other columns, expected line,kind,
operations.csv|x,y|odd/operations.csv: found other columns, expected invoke_ns
operations.csv|invoke_ns,end_ns,outcome,operation,process\n1,2\c|odd/operations.csv: found half a line at the end
EOF

# A file that cannot grow is like a full disk: the earlier pictures stay.
cp -r "$folder/plain" "$folder/full"
got=0
(ulimit -f 8 && ./seedbed plot "$folder/full") >"$folder/stdout" \
    2>"$folder/error" || got=$?
[ "$got" -eq 255 ] || fail "full: exit code $got"
[ "$(wc -l <"$folder/error")" -eq 1 ] || fail "full: not one line"
grep -q 'roles.svg: .* is the disk full?$' "$folder/error" ||
    fail "full: $(cat "$folder/error")"
diff -r "$folder/plain" "$folder/full" || fail "full: something was lost"

# Without gnuplot: one clear line, and no picture.
mkdir "$folder/without"
if PATH=$folder "$make_run" "$folder/without" 5 2 1 1 1 \
    >/dev/null 2>"$folder/error"; then
    fail "it drew without gnuplot"
fi
[ "$(wc -l <"$folder/error")" -eq 1 ] || fail "more than a line of complaint"
grep -q 'gnuplot is not installed' "$folder/error" || fail "no clear line"
[ ! -e "$folder/without/roles.svg" ] || fail "a picture without gnuplot"
