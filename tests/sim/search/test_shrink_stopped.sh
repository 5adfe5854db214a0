#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# shrink writes a whole run folder or none, if a signal or --for ends its search.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot addr2line

# This failure needs dozens of faults, so a whole search takes hundreds of runs.
cat >long.yaml <<'EOF'
duration: "20 s"
nodes: {count: 5}
clients:
  - {count: 3, rate: "20/s"}
faults:
  random:
    - {kind: crash, every: "300 ms", nodes: leader, for: "100 ms"}
expect: {linearizable: false, elections: 0..25}
EOF
expect 1 "$seedbed" run long.yaml --out long --quiet
for signal in INT KILL; do
    # On a slow machine it has not seen the failure after a second: nothing to
    # keep yet.
    for delay in 1 4 16 64; do
        rm -rf long/shrunk
        "$seedbed" shrink long --jobs 1 --json >said 2>complaint &
        process=$!
        wait_until handles_interrupt $process
        sleep $delay
        kill -$signal $process
        code=0
        wait $process || code=$?
        [ "$code" -eq 255 ] || break
    done
    if [ $signal = INT ]; then
        [ "$code" -eq 0 ] || fail "interrupted: exit code $code"
        "$build/tests/helpers/check_json" complete=false before.faults <said ||
            fail "interrupted: $(cat said)"
        expect 1 "$seedbed" replay long/shrunk
        says '^the same: VIOLATED'
    else
        [ ! -e long/shrunk ] || expect 1 "$seedbed" replay long/shrunk --quiet
    fi
    leftover=$(find . -name '*partial*')
    [ -z "$leftover" ] || fail "left over: $leftover"
done

# The time includes the first run.
expect 0 briefly "$seedbed" shrink long --jobs 1 --json
json complete=false
rm -rf long/shrunk
cp -r long first
sed -i 's/^duration: .*/duration: "5000000 s"/; s/every: "300 ms"/every: "1 h"/' \
    first/scenario.yaml
expect 255 timeout -s KILL 300 "$seedbed" shrink first --for '1 s'
grep -q '^seedbed shrink: first: .* (try a longer --for)$' stderr ||
    fail "not said: $(cat stderr)"
[ ! -e first/shrunk ] || fail "a folder of what was not repeated"

# It does not include the last runs. With nodes in processes they take longer
# than the first one, which is inline, and than the whole limit.
cp -r long last
sed -i 's/"isolation" : "inline"/"isolation" : "process"/' last/run.json
for limit in 20 40 80 160 320 640 1300 2500 5000 10000 20000 40000 300000; do
    code=0
    "$seedbed" shrink last --for ${limit}ms --jobs 1 --json >stdout 2>stderr || code=$?
    grep -q 'before the run had failed once' stderr || break
done
[ "$code" -eq 0 ] || fail "the last run is cut off: $(cat stderr)"
json complete=false
[ -f last/shrunk/run.json ] || fail "--for: no folder"
nothing_left
