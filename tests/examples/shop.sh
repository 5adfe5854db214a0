#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A nightly test: in a fresh clone of the shop, the pull-request job of the manual
# finds both bugs. It is green once they are accepted, or fixed. The test needs
# the shop's images.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cp -r "$srcdir/tests/examples/shop" "$folder/origin"
cd "$folder/origin"
git init -q && git add . && git -c user.name=a -c user.email=a@example.org commit -qm shop
git clone -q . ../shop
cd ../shop
npm install --silent --ignore-scripts

# exit code, seeds: runs the job's line. The number of seeds replaces its time
# limit, so that the result does not depend on the machine.
job() {
    line=$(sed -n "s/^ *- run: \(seedbed sweep .*\)--for 10m/\1--repeat $2/p" "$srcdir/docs/compose.md")
    rm -rf out
    expect "$1" env PATH="$build:$PATH" GITHUB_SHA=0123456789abcdef0123456789abcdef01234567 sh -c "$line"
    cat "$folder/stdout"
    grep -q '<testcase .*test_each_order_is_charged_once' out/junit.xml || fail "out/junit.xml lacks the tests"
}

job 1 40
says '^  test: .*test_each_order_is_charged_once'
says '^  test: .*test_each_paid_order_is_shipped'
sed -n '/^# To accept a kind/,$p' "$folder/stdout" >"$folder/entries"
[ "$(grep -c '^- kind:' "$folder/entries")" = 2 ] || fail "two bugs are not two kinds"

# A failure needs no Compose file.
mv compose.yaml "$folder"
for failure in out/compose/sweep/failures/*; do
    expect 1 "$seedbed" replay "$failure"
done
mv "$folder/compose.yaml" .

cp "$folder/entries" seedbed-known.yaml
job 0 40

rm seedbed-known.yaml
cat fix-*.patch | patch -p1
job 0 "${SEEDS:-100}"
