#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Small runs beside their golden text traces: what a change does to the order
# of the world shows here as a diff of lines. When the change is meant,
# `make golden-traces` rewrites them, and the diff goes into the commit.
set -eu

srcdir=${srcdir:-.}
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
status=0

# name, scenario, seed, then more options
compare() {
    name=$1
    scenario=$srcdir/tests/scenarios/$2.yaml
    seed=$3
    shift 3
    # A short run may miss what the whole scenario expects: that is fine.
    ./seedbed run "$scenario" --seed "$seed" "$@" --trace text --quiet \
        --out "$folder/$name" || [ $? -le 2 ]
    golden=$srcdir/tests/golden/trace-$name.txt
    if [ -n "${GOLDEN_UPDATE:-}" ]; then
        cp "$folder/$name/trace.txt" "$golden"
    elif ! diff -u "$golden" "$folder/$name/trace.txt" >"$folder/diff"; then
        head -n 40 "$folder/diff"
        echo "test_golden_trace: $name is not what it was"
        status=1
    fi
}

compare echo-ring echo-ring 1 --set duration="250 ms"
compare raft-election raft-steady 1 --set duration="230 ms" --set nodes.count=3 \
    --set clients.0.count=1

# What the manual shows is what its readers get.
./seedbed run "$srcdir/tests/scenarios/raft-partition.yaml" --seed 7 \
    --trace text --out "$folder/partition" >/dev/null
manual=$srcdir/docs/reference/seedbed-output.7.md
sed -n '/^\[ /p' "$manual" >"$folder/shown"
[ "$(wc -l <"$folder/shown")" -gt 4 ] || {
    echo "test_golden_trace: seedbed-output(7) shows no trace"
    status=1
}
while read -r line; do
    grep -qxF -- "$line" "$folder/partition/trace.txt" || {
        echo "test_golden_trace: seedbed-output(7) shows, and no trace has: $line"
        status=1
    }
done <"$folder/shown"

# It also explains whatever the line of a sent message may end with.
./seedbed run "$srcdir/tests/scenarios/raft-lossy.yaml" --seed 1 --quiet \
    --set duration="3 s" --set network.links.mtu=300 \
    --trace text --out "$folder/lossy" || [ $? -le 2 ]
# Prints each ending once, without its numbers.
endings() {
    sed 's/+[0-9.]*[a-z]*//; s/[0-9][0-9]*/N/g; s/ *$//; s/^lost: //' |
        LC_ALL=C sort -u
}
cat "$folder/lossy/trace.txt" "$folder/partition/trace.txt" |
    sed -n 's/.* to .*; \(at +\|lost: \)/\1/p' |
    sed 's/, /\n/g; s/ with /\nwith /g' | endings >"$folder/endings"
[ "$(wc -l <"$folder/endings")" -ge 7 ] || {
    echo "test_golden_trace: the traces have too few endings to compare"
    status=1
}
grep '^| `' "$manual" | grep -o '`[^`]*`' | tr -d '`' |
    endings >"$folder/explained"
if LC_ALL=C comm -23 "$folder/endings" "$folder/explained" | grep .; then
    echo "test_golden_trace: seedbed-output(7) does not explain these endings"
    status=1
fi
exit $status
