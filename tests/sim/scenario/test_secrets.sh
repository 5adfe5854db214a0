#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Results for others have no secret, and a replay takes them from variables.
set -eu
. "${srcdir:-.}/tests/sim/scenario/containers.sh"

mkdir shop && cd shop
printf 'MAIL=zebra1mail2code\n' >.env
echo 'echo "$* $API_TOKEN $TO"; echo -n $2 | busybox base64; echo 1..1; echo not ok 1 - $2 pg://u:word@db' >tests.sh
echo 'services: {app: {image: "box:1", command: sleep 999}, tests: {image: "box:1", environment: {TO: $MAIL}, volumes: [".:/app"]}}' >compose.yaml
set -- --run tests --jobs 1 --repeat 1 -- env API_TOKEN='zebra"a b' sh /app/tests.sh --token zebra-2 --api-key=zebra-c \
    --db-password zebra-d 'Authorization: Bearer zebra-e' --pass abc --keys 5 --token-file my-path --no-auth my-test --key a.pem
for verb in sweep test; do
    expect 1 "$seedbed" $verb --out ../$verb --junit ../$verb.xml "$@"
    cp "$folder/stdout" ../$verb.txt
done
expect 254 "$seedbed" sweep --out ../sweep --resume "$@" --token zebra-f
expect 1 "$seedbed" sweep --out ../sweep --resume "$@"
cd .. && expect 1 "$seedbed" merge all sweep --junit all.xml
grep -qF -- '--pass *** --keys 5 --token-file my-path --no-auth my-test --key a.pem' sweep/failures/*/report.html || fail "wrong masks"
expect 0 "$seedbed" pack sweep --out whole
grep -q 'holds secrets.* API_TOKEN' "$folder/stderr" || fail "pack is silent"
expect 0 "$seedbed" pack sweep --no-secrets --out sent
grep -q 'a replay needs.* MAIL' "$folder/stderr" || fail "pack names no variable"
tar -xzOf sent/*.gz >unpacked
expect 1 grep -aoE 'zebra|emVicm' unpacked ./*.xml ./*.txt ./*/report.html ./*/summary.json # also Base64
expect 1 grep -aoE 'zebra([^-]|-[^2])' ./*/results.sqlite* # but for the kind of the failure

export API_TOKEN='zebra"a b' API_KEY=zebra-c DB_PASSWORD=zebra-d AUTHORIZATION=zebra-e MAIL=wrong-value
expect 254 "$seedbed" replay sent/*.gz
grep -qE 'set as in the run: (MAIL TOKEN|TOKEN MAIL)$' "$folder/stderr" || fail "$(cat "$folder/stderr")"
export TOKEN=zebra-2 MAIL=zebra1mail2code
expect 1 "$seedbed" replay sent/*.gz
says '^the same'
expect 1 "$seedbed" retest sent/*.gz --jobs 1 --repeat 1
says_not 'another way'
