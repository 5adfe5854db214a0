#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A nightly test: with the default faults, the shop's Compose file shows both
# bugs within 25 seeds, and none after the fixes. It needs the shop's images.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cp -r "$srcdir/tests/examples/shop" "$folder/shop"
cd "$folder/shop"
npm install --silent --ignore-scripts

(
    expect 1 "$seedbed" sweep compose.yaml --tests tests --seeds 1..25 --jobs 1
    times >"$folder/times"
)
cat "$folder/stdout"
says '^  test: .*test_each_order_is_charged_once'
says '^  test: .*test_each_paid_order_is_shipped'
seconds=$(awk -F '[ms ]+' 'END { print int(60 * ($1 + $3) + $2 + $4) }' "$folder/times")
echo "$seconds CPU-seconds"

# A failure needs no Compose file.
mv compose.yaml "$folder"
for failure in out/compose/sweep/failures/*; do
    expect 1 "$seedbed" replay "$failure"
done
mv "$folder/compose.yaml" .

cat fix-*.patch | patch -p1
expect 0 "$seedbed" sweep compose.yaml --tests tests --seeds "1..${SEEDS:-130}"
cat "$folder/stdout"
