#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The models that look for anomalies, in `seedbed check` and in a run.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"
disable_tools gnuplot

# Write skew, without "f".
cat >skew.edn <<EOF
{:process 0 :type :invoke :value [[:r :x nil] [:append :y 1]]}
{:process 1 :type :invoke :value [[:r :y nil] [:append :x "<a>"]]}
{:process 0 :type :ok :value [[:r :x []] [:append :y 1]]}
{:process 1 :type :ok :value [[:r :y nil] [:append :x "<a>"]]}
EOF
expect 1 "$seedbed" check -m list-append skew.edn --svg skew.svg
says '^G2-item \(not repeatable-read\): each of 2 transactions must come before'
says '^  T2, process 1, lines 2 to 4, ok: '
says '^    before T1 \(rw\): T2 read \[\] from key :y, and missed that T1 appended 1$'
says '^skew.edn: not valid by model list-append \(2 operations on 2 keys'
grep -q 'T2 appended &quot;&lt;a&gt;&quot;' skew.svg || fail "no cycle in the picture"
expect 0 "$seedbed" check -m list-append skew.edn --consistency snapshot-isolation
says '^found, but allowed: G2-item \(1\)$'
says '^weakest level that fails: repeatable-read$'
expect 1 "$seedbed" check -m list-append skew.edn --json --plot-timeout 5 \
    --consistency-models read-committed --anomalies G2
json verdict violations anomalies weakest_failed
says '"relation" *: *"rw"'

expect 254 "$seedbed" check -m rw-register skew.edn
complains 'seedbed check: skew.edn:1: model rw-register expects a list of ["r", key, result] and ["w", key, value]'
expect 254 "$seedbed" check -m list-append skew.edn -c causal
complains "seedbed check: found the option 'causal' for model list-append, expected an anomaly or a level that it can judge: read-uncommitted, read-committed, snapshot-isolation, serializable (these also after strong- or strong-session-), monotonic-atomic-view, read-atomic, repeatable-read or strict-serializable"
expect 254 "$seedbed" check skew.edn -c serializable
complains "seedbed check: found 'serializable', but model kv has no options"
expect 254 "$seedbed" check -m list-append skew.edn --independent
expect 2 "$seedbed" check -m list-append skew.edn --memory-limit "1 KiB"
says '^the memory limit was reached after 2 operations, while '
head -2 skew.edn >open.edn
expect 2 "$seedbed" check -m list-append open.edn

expect 0 "$seedbed" check -m list-append skew.edn -v -c 'read-atomic, PL-SI' -a ''
json verdict
sed 's/:r :x \[\]/:r :x []] [:r :x ["<a>"]/' skew.edn >fractured.edn
expect 1 "$seedbed" check -m list-append fractured.edn -c read-atomic
says '^fractured-read \(not read-atomic\): T1 saw T2 when it read \["<a>"\] from key :x, but missed'
says '^weakest level that fails: read-atomic$'

# Prints 1000 pairs of operations. Each argument is "f value", with @ for a number.
pairs() {
    awk -v a="$1" -v b="$2" 'BEGIN {
        for (i = 0; i < 4000; i++) {
            op = i % 4 < 2 ? a : b; gsub(/@/, int(i / 4), op); sub(/ /, " :value ", op)
            printf "{:process %d :type :%s :f :%s}\n", i / 2 % 2, i % 2 ? "ok" : "invoke", op
        } }'
}
# Each model ends as unknown at each limit, and says how far it came.
while IFS='|' read -r model first second; do
    pairs "$first" "$second" >long.edn
    expect 2 "$seedbed" check -m "$model" long.edn --memory-limit "16 KiB"
    says '^the memory limit was reached; the rest after line [1-9]'
    expect 2 "$seedbed" check -m "$model" long.edn --time-limit "0 s"
    says 'the rest after line [1-9]|the search came as far as line [1-9][0-9]* of 4000'
done <<EOF
list-append|txn [[:append @ 1]]|txn [[:r @ [1]]]
rw-register|txn [[:w 1 @]]|txn [[:r 1 @]]
long-fork|txn [[:w @ 1]]|txn [[:r @ 1]]
bank|transfer nil|read [1 2]
set-full|add @|read [0]
kafka|send [[:send 1 [@ @]]]|poll [[:poll {1 [[@ @]]}]]
mutex|acquire nil|release nil
fenced-lock|acquire @|release @
unordered-queue|enqueue 1|dequeue 1
EOF

# One release is missing. If other processes release the lock, all
# acquires are suspects, but the picture has only the last ones.
pairs 'acquire @' 'release nil' | sed 399,400d >others.edn
sed 's/process 1/process 0/' others.edn >holders.edn
for model in mutex fenced-lock; do
    expect 1 "$seedbed" check -m $model holders.edn
    says 'these 2 operations cannot be ordered'
    says 'acquire .* lines 397, 398$'
done
expect 1 "$seedbed" check -m mutex others.edn --svg lock.svg
[ "$(grep -c '<title>' lock.svg)" -eq 40 ] || fail "expected 40 bars in the picture"

# Each key is a bank of its own.
cat >banks.jsonl <<EOF
{"process":0,"type":"invoke","f":"read","value":[1,null]}
{"process":0,"type":"ok","f":"read","value":[1,{"a":11,"b":-1}]}
{"process":0,"type":"invoke","f":"read","value":[2,null]}
{"process":0,"type":"ok","f":"read","value":[2,{"c":7}]}
EOF
expect 1 "$seedbed" check -m bank --independent banks.jsonl
expect 0 "$seedbed" check -m bank --independent banks.jsonl -n
expect 1 "$seedbed" check -m bank --independent banks.jsonl -n --total-amount 10
says '^wrong-total: the balances of a read add up to 7, expected 10$'

# A script whose read misses its own earlier transaction.
run() {
    cat >txn.yaml <<EOF
name: txn
duration: 1 s
nodes: {count: 1, program: echo}
clients:
  - script: |
      local history = require "history"
      history.model("$2")
      history.invoke("txn", nil, {{"append", "x", 1}}):ok()
      history.invoke("txn", nil, {{"r", "$3"}}):ok({{"r", "$3", {}}})
EOF
    rm -rf run
    expect "$1" "$seedbed" run txn.yaml --out run
}
run 1 list-append x
says 'G-single-process \(not strong-session-snapshot-isolation\)'
grep -q 'the process of T1 went on to T2' run/linearizability.txt run/linearizability.svg ||
    fail "the run folder has no cycle"
run 2 list-append y
says 'no transaction read a key that was written'
run 0 list-append:strong-session-read-committed x
expect 0 "$seedbed" check run/history.jsonl
expect 1 "$seedbed" check run/history.jsonl -c strict-serializable
