#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A finding names the line that has sent its request, in all outputs.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3
mkdir .git src other
sed 's/peer.sendall(f"{line}.*/& # <b>/' "$srcdir/tests/sim/tries/services.py" >src/services.py
seq 999 >other/services.py
line=$(grep -n '# <b>' src/services.py | cut -d: -f1)
caller=$(grep -n 'PUT /add/wipe' src/services.py | cut -d: -f1)
cat >src/s.yaml <<'END'
duration: 10 min
end_when: [clients]
nodes:
  share: [services.py]
  groups:
    - {name: store, count: 1, command: touch rows; exec python3 -S services.py store, state: {command: cat rows}}
    - {name: api, count: 1, command: cp services.py main.py; exec python3 -S main.py api, never_kill: true}
clients: [{command: python3 -S services.py tests, share: [services.py], variables: {ROUTES: login}}]
END

expect 1 "$seedbed" test src/s.yaml --repeat 0 --jobs 1 --for 1h --out out \
    --set 'clients.0.variables.ROUTES=login large' --set 'experiments={default: off, faults: on}' --junit junit.xml
for file in stdout out/summary.json junit.xml out/report.html out/findings/*/report.html; do
    grep -q "401 instead of 200 (src/services.py:$caller)" $file || fail "$file has no line: $(cat stdout)"
    grep -q 'Return a 5xx' $file || fail "$file has no cure"
done
grep -q "<mark> *$line .*sendall.*&lt;b&gt;</mark>" out/report.html || fail "the page has no source"
! grep -E '"(kind|what|entry)".*\.py|not repeat' out/summary.json || fail "the line has changed the finding"
expect 1 "$seedbed" replay out/findings/*
if available jq; then
    sed 's,src/serv,a\,b%\\n::serv,' out/summary.json >odd.json
    expect 0 jq -rf "$srcdir/packaging/annotations.jq" odd.json
    says "^::error file=a%2Cb%25%0A%3A%3Aservices.py,line=$caller,title=Seedbed bug::POST /login .*%0Awhen api"
fi

# The scenario lies above the repository.
mkdir -p src/inner/.git
cp src/services.py src/inner/app.py
expect 0 env -C src/inner "$build/tests/sim/tries/ask_stacks" ../s.yaml login
says "[(]app.py:${line}[)]"

# A runtime that dies when it is asked costs only the line.
sed -i 's/^broken = .*/&; sys.addaudithook(lambda what, _: what == "sys._getframe" and os.abort())/' src/services.py
expect 1 "$seedbed" test src/s.yaml --repeat 0 --jobs 1 --for 1h --out dies
says '^BUG .*401 instead of 200$'
says 'dies/findings/'
