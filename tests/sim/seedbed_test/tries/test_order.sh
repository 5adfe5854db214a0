#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The order of tries: shards, seeds, large suites, and the record of earlier tests.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/order.sh"

# Shards with different records divide the work exactly, and have the same results.
try 1 "$suite" --record /dev/null
results out >whole
try 2 'g:pxq' --for 1ms
try 1 "$suite" --shard 1/2 --out one -j2
try 1 "$suite" --shard 2/2 --out two --record /dev/null
{ results one && results two; } | sort -n | cmp - whole
expect 1 "$seedbed" merge both one two
results both | cmp - whole
rm -r cache/seedbed/records

try 0 'g:p h:p i:p' --seed 2 --record /dev/null
begins 'hp ip gp'
says_not 'partial|record'

# The other experiments do not wait until a large suite has had its first round.
try 1 "$(for x in g h i j k l m n o p q r s t u v w; do echo "$x:PQ"; done | xargs)" --record /dev/null \
    --set experiments.restart-app=on --set 'nodes.groups.0.state.ignore=["*"]'
begins '.*-restart-app .*wP'

# A test without time has seen j, so k comes before it. k stays new until it is tried.
old='g:p h:x i:pq j:p'
try 2 "$old" --for 1ms
try 1 'g:p h:x i:pq'
try 2 "$old k:p" --for 1ms
says '^UNKNOWN.* Tried only 0 of 1 new statement'
new='g:p h:x i:p j:p k:p l:p'
try 1 "$new"
begins 'lp kp ip \([kl]p-[^ ]* \)*hx[^ ]* jp gp'
says '^VIOLATED.* Tried all new statements \(2\)'
try 1 "$new" --resume
says 'Tried all new statements \(2\)'

# After `accept`, only a new finding fails, and the others no longer come first.
printf '# ours\n- {kind: other, reason: old}' >seedbed-known.yaml
expect 0 "$seedbed" accept out
cp seedbed-known.yaml once
expect 0 "$seedbed" accept out
cmp once seedbed-known.yaml
try 0 "$new" --resume --strict
says 'other <- did not occur'
try 1 'g:p h:x m:xyz'
begins 'mx mz my \(m.-[^ ]* \)*gp hx'
rm seedbed-known.yaml

# A damaged record is replaced, but another file is not.
truncate -s -16 cache/seedbed/records/*
try 0 n:p
grep -q 'records/.* is damaged' stderr || fail "the damage is not named"
says_not 'new statement'
try 2 n:p --for 1ms
[ ! -s stderr ] || fail "$(cat stderr)"
echo '[{kind: a}]' | tee once >flow.yaml
try 2 n:p --for 1ms --record flow.yaml
grep -q 'flow.yaml is damaged' stderr && cmp once flow.yaml || exit 1
