#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A finding names the line that has sent its request, in all outputs. A
# password that is part of the path is masked everywhere else.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/source_line.sh"

sed -i 's,# <b>,# src/serv <b>,' src/services.py
expect 1 "$seedbed" test src/s.yaml --repeat 0 --jobs 1 --for 1h --out out --set nodes.variables.PASSWORD=src/serv \
    --set 'clients.0.variables.ROUTES=swallow read' --junit junit.xml
for file in stdout out/summary.json junit.xml out/report.html out/findings/*/report.html; do
    grep -q "0 rows instead of 1 (src/services.py:$caller)" $file || fail "$file has no line: $(cat stdout)"
    grep -q 'Fail the request' $file || fail "$file has no cure"
done
grep -q "<mark> *$line .*sendall.*# [*]* &lt;b&gt;</mark>" out/report.html || fail "the page has no source"
! grep -E '"(kind|what|entry)".*\.py|not repeat' out/summary.json || fail "the line has changed the finding"
expect 1 "$seedbed" replay out/findings/*
if available jq; then
    sed 's,src/serv,a\,b%\\n::serv,' out/summary.json >odd.json
    expect 0 jq -rf "$srcdir/packaging/annotations.jq" odd.json
    says "^::error file=a%2Cb%25%0A%3A%3Aservices.py,line=$caller,title=Seedbed bug::POST /swallow .*%0Awhen api"
fi
