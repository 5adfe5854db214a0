#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The history outlives the nights. A drift is news once, and chance is none.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
cd "$folder"
cat >store.yaml <<'END'
duration: 2500 ms
nodes: {count: 3, program: raft-kv}
disk: {sync: 1..4 ms}
clients: [{rate: 10/s, timeout: 300 ms}]
faults: {timed: [{at: 1 s, kind: kill, nodes: leader}]}
END
mkdir nights
touch nights/history.tsv

# day, options: only this night is kept.
night() {
    day=$1
    shift
    rm -rf nights/2026-*
    expect 0 "$seedbed" sweep store.yaml --seed "${day}000" --repeat 40 --out "nights/2026-01-$day/store" "$@"
    expect 0 "$seedbed" trend nights --news
}

for day in $(seq 10 24); do
    night "$day"
    [ ! -s stdout ] || fail "news without a change: $(cat stdout)"
done
night 25 --set disk.sync=5..9ms
says '^  alert in store: the median latency has risen from [0-9.]+ ms to [0-9.]+ ms since the night 2026-01-10$'
says_not failover
night 26 --set disk.sync=5..9ms
[ ! -s stdout ] || fail "a drift is told twice: $(cat stdout)"
expect 0 "$seedbed" trend nights
[ "$(grep -c '^2026-01-..	store	' nights/history.tsv)" = 17 ] || fail "$(cat nights/history.tsv)"
grep -q 'failover time<br>.*; 17 nights' nights/trend.html || fail "no chart of all nights"
grep -q '<title>2026-01-25: ' nights/trend.html || fail "the drift is not marked"

# An edited scenario has other times. A damaged line is kept.
sed -i 's/1\.\.4 ms/20 ms/' store.yaml
night 27
[ ! -s stdout ] || fail "an edit is a drift: $(cat stdout)"
echo 'half a line' >>nights/history.tsv
night 28
says 'history.tsv ends with damaged lines'
[ "$(tail -n 1 nights/history.tsv)" = 'half a line' ] || fail "a line is lost"

# No row is lost behind zeros, or if a spreadsheet has saved the file as UTF-16.
sed -i '$d' nights/history.tsv
cp nights/history.tsv whole.tsv
{ head -n 1 whole.tsv && printf '\0\0' && sed 1d whole.tsv; } >nights/history.tsv
expect 0 "$seedbed" trend nights
cmp whole.tsv nights/history.tsv || fail "zeros end the history"
iconv -t UTF-16 whole.tsv >nights/history.tsv
expect 0 "$seedbed" trend nights
cmp whole.tsv nights/history.tsv || fail "UTF-16 is not read"
