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
    line=$(sed -n "s/^ *- \(seedbed test .*\)--for 10m/\1--for 5h --repeat $2/p" "$srcdir/docs/test/ci.md")
    rm -rf out
    expect "$1" env PATH="$build:$PATH" CI_COMMIT_SHA=0123456789abcdef0123456789abcdef01234567 sh -c "$line"
    cat "$folder/stdout"
    grep -q '<testcase .*/orders' out/junit.xml || fail "out/junit.xml lacks the requests"
}

# Random seeds hit each bug often. Together, about 15 hits are usual.
expect 1 "$seedbed" sweep compose.yaml --tests tests --seeds 101..125 --no-out
cat "$folder/stdout"
awk '$4 == "test:" && /charged_once|is_shipped/ { sum += $2; often += $2 >= 3 }
     END { exit sum < 10 || often < 2 }' "$folder/stdout" || fail "random seeds seldom hit the bugs"

# Tests that do not look for the bugs make them the first two suspects. The double
# charge also shows as a race, which is a bug even if no test fails.
race='^BUG +POST /orders twice at once: .*/charges arrives 2 times'
expect 1 "$seedbed" test --for 5h --repeat 0 --run tests -- python3 -m pytest smoke_test.py
says ' 1 bug, '
says "$race"
[ "$(grep -m 2 ^SUSPECT "$folder/stdout" | grep -c '/charges arrives 2 times\|shipments arrives 0 times')" = 2 ] ||
    fail "plain tests do not show both bugs"

job 1 0
says "$race"
says '^BUG .* answers 201, but .*/charges arrives 2 times'
says '^BUG .*shipments arrives 0 times'
"$seedbed" accept out/compose/test --known "$folder/entries"
[ "$(grep -c ^BUG "$folder/stdout")" = 3 ] || fail "two bugs and the race are not three findings"

# A failure needs no Compose file.
mv compose.yaml "$folder"
for failure in out/compose/test/findings/doubled-* out/compose/test/findings/lost-*; do
    expect 1 "$seedbed" replay "$failure"
done
mv "$folder/compose.yaml" .

cp "$folder/entries" seedbed-known.yaml
job 0 0

rm seedbed-known.yaml
cat fix-*.patch | patch -p1
job 0 "${SEEDS:-100}"
