#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The page of `seedbed test` in Chromium.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires chromium node

cat >s.yaml <<'END'
duration: 3 s
nodes: {count: 1, command: sleep 9}
clients: [{command: sleep 1}]
END
expect 2 "$seedbed" test s.yaml --jobs 1 --repeat 0 --out test
node "$srcdir/tests/sim/seedbed_test/findings/make_findings.js" | sqlite3 test/results.sqlite
expect 0 "$seedbed" report test
expect 254 "$seedbed" report test --metric events

expect 0 "$seedbed" run s.yaml --out run
for damaged in '' '[1' '[]' '{"what": "x", "with": 1, "tables": [null, {"with_rows": [1]}]}' \
    '{"what": "x", "with": {"exchanges": [3, {"fault": "x", "end": "waits"}], "lines": [[]]}}'; do
    echo "$damaged" >run/finding.json
    expect 0 "$seedbed" report run
    [ ! -s stderr ] || fail "$damaged: $(cat stderr)"
done
sqlite3 test/results.sqlite 'SELECT detail FROM request_tries ORDER BY rank DESC LIMIT 1' >run/finding.json
expect 0 "$seedbed" report run
timeout 300 node "$srcdir/tests/sim/seedbed_test/findings/browse_findings.js" "file://$folder"
