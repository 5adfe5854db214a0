#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The history of a run that fails in another way is judged, too.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot addr2line
mkdir "$folder/project"
cd "$folder/project"

# what a read returns, the end of the client, the observer
scenario() {
    cat >s.yaml <<END
duration: 60 s
nodes: {count: 1, script: sleep("1 s")}
clients:
  - script: |
      local history = require "history"
      history.model("list-append:strict-serializable")
      history.invoke("txn", nil, {{"append", 1, 1}}):ok(); sleep("1 s")
      local open = history.invoke("txn", nil, {{"append", 1, 2}}); sleep("1 s")
      history.invoke("txn", nil, {{"r", 1}}):ok({{"r", 1, {$1}}})
      $2
expect: {linearizable: true, script: '${3:-local none}'}
END
}
wait='eventually("2 s", function() return false end, "1 s")'

# The open append may or may not have happened.
for list in 1 1,2; do
    scenario $list "$wait"
    expect 1 "$seedbed" run s.yaml --no-out
    says '^  script-error at'
    says_not '^  anomaly at'
done
scenario 2 "$wait"
expect 1 "$seedbed" run s.yaml --out lost --json
says '"signature" : "anomaly: '
says '"check" : "script-error"'
expect 1 "$seedbed" replay lost

# A broken invariant and the wrong result are two kinds.
scenario 2 'fact("end"); sleep("1 s")' 'on("end", function() error("broken") end)'
expect 1 "$seedbed" sweep s.yaml --repeat 1 --jobs 1
says '^  observer.*broken'
says '^  anomaly: '
says_not determinism

# Neither hides a later failure once it is known.
grep -A1 '^- kind' "$folder/stdout" >seedbed-known.yaml
expect 0 "$seedbed" run s.yaml --no-out
scenario 2 'fact("end", {"broken"}); sleep("1 s"); fact("end", {"other"})' 'on("end", function(why) error(why[1]) end)'
expect 1 "$seedbed" run s.yaml --no-out
says '^  observer at .*other'
