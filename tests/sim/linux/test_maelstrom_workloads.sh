#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed maelstrom`: each workload passes a correct node, and fails a wrong one.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/maelstrom.sh"

pass echo unique-ids g-set g-counter pn-counter kafka txn-rw-register txn-list-append
expect 0 "$seedbed" verify linux/maelstrom --set nodes.count=2 \
    --set clients.workload.config.time-limit=4

try 0 lin-kv --nemesis all --seeds 1..2 --jobs 1 --out all
try 0 lin-kv --nemesis partition,kill --guided --time-limit 10 --rate 5
grep -q 'guided: true' run/scenario.yaml || fail "not guided"
! grep -q ordered run/plan.yaml || fail "the workload orders faults, too"

careless='s/type="cas", \*\*swap)\["type"\] == "cas_ok"/type="write", key=key, value=new)/'
sequential='s/^STORE = .*/STORE = "seq-kv"/'
wrong 's/call("lin-tso".*\]/body["msg_id"]/' 'duplicate id' unique-ids
wrong 's/continue$/break/' 'lost: the final read of n' broadcast --nemesis partition
wrong 's/list(node\["messages"\])/& + [-1]/' 'anomaly at .*garbage-read' broadcast
wrong "$careless" 'lost' g-set
wrong "$careless" 'wrong sum' g-counter
wrong 's/sum(items)/sum(map(abs, items))/' 'wrong sum' pn-counter
wrong "$careless" 'inconsistent-offsets' kafka
wrong 's/\[offset:\]/[offset:1]/' 'unseen' kafka
wrong "$careless" 'lost-update|incompatible-order' txn-list-append
wrong 's/^STORE = .*/STORE = "lww-kv"/' 'linearizability' lin-kv
wrong "$sequential" 'linearizability' lin-kv
wrong "$sequential" 'realtime' txn-rw-register --time-limit 6
try 0 txn-list-append --consistency-models strong-session-serializable

wrong 's/state.update(body\["offsets"\])/state.update({"9": 1000})/' 'wrong offset' kafka
wrong 's/call(STORE, \*\*body)/{k: [v] if k == "value" else v for k, v in &.items()}/' \
    'linearizability' lin-kv

wrong 's/{"offsets": update.*/{"type": "error", "code": 10}/' 'no assign has succeeded' kafka
wrong "$sequential" 'linearizability' echo --set clients.workload.config.workload=lin-kv
wrong 's/continue$/break/' 'lost' broadcast "$(printf '\342\200\223')nemesis" partition

# Nodes that hide from the checks get no pass.
# hides SED PATTERN WORKLOAD OPTION...
hides() {
    change "$1"
    pattern=$2
    shift 2
    try 2 "$@"
    says "$pattern"
}
hides '/^def serve/a\    if body["msg_id"] > 1 and node["node_id"] == "n1": return' \
    'n1 still answers nothing' unique-ids
hides '/case "generate"/a\            if body["msg_id"] > 3: return {"id": 0, "x": 1}' \
    'x does not belong' unique-ids
hides 's/{"txn": .*/{"txn": body["txn"]}/' 'no read has returned' txn-rw-register \
    --consistency-models read-committed

# A slow consumer is correct.
change 's/\[offset:\]/[offset:offset + 1]/'
try 0 kafka --key-count 1 --max-writes-per-key 999 --time-limit 5
change '/case "poll"/a\            threading.Event().wait(2 * len(body["offsets"]))'
try 0 kafka

# retest takes the node of --set, not the stored one.
wrong 's/body\["echo"\]/"no"/' 'wrong echo' echo --test-count 2 --out failed
change ''
expect 0 "$seedbed" retest failed --set nodes.maelstrom=./node.py --repeat 1

# The protocol.
wrong 's/, flush=True//' 'no init_ok' echo
wrong 's/^STORE = .*/sys.exit()/' 'ended with status 0' echo
wrong 's/^STORE = .*/STORE = "n2"/' 'no node, client or service' lin-kv
wrong 's/"body": body}/"body": body, "to": 1}/' 'and nothing else' echo
wrong 's/return {"echo"/return {"text"/' 'no echo has succeeded.*echo is missing' echo

# An add whose answer is no definite error may have happened.
refuses='/update("adds", lambda/a\            if body["msg_id"] % 3 == 0: return {"type": "error", "code":'
wrong "$refuses 11}" 'wrong sum' g-counter
wrong "$refuses 13}" 'availability is too low' g-counter --availability 0.99
try 0 pn-counter

# Large numbers and messages stay as they are, and a node gets its modules.
echo 'BASE = 2 ** 100' >base.py
change 's/call("lin-tso".*\]/[__import__("base").BASE + &, "x" * 100000]/'
try 0 unique-ids --rate 5
expect 0 "$seedbed" run run/scenario.yaml --isolation process --capture pcap --out large

mkdir -p tree/lib
mv node.py base.py tree/lib
printf '#!/bin/sh\nexec "$(dirname "$0")/lib/node.py"\n' >tree/start
chmod +x tree/start
ln -s tree/lib/node.py link
try 0 unique-ids --rate 2 --bin link
try 0 unique-ids --rate 2 --bin tree/start --share tree
try 1 unique-ids --bin tree/start
says 'with --share'

# On a line of four, a broadcast takes three messages and their answers, and three hops.
change ''
try 0 broadcast --node-count 4 --topology line --latency 100 --rate 200 --time-limit 1 \
    --set 'expect.criteria=[stable_latency_max_ns >= 280 ms, stable_latency_max_ns <= 302 ms]'
number() { sed -n "s/.*\"$1\" *: *\([0-9]*\).*/\1/p" run/run.json | head -n 1; }
[ "$(number maelstrom_server_messages)" -eq $((6 * $(number broadcast_ok))) ] ||
    fail "wrong count of messages: $(cat stdout)"

try 0 lin-kv --nemesis kill,pause --nemesis-interval 0.3 --time-limit 8
says 'kill [0-9]+ of [0-9]+, pause'
try 2 echo --rate 0
try 0 echo --test-count 2 --out sweep
says '2 seeds: 2 passed'
