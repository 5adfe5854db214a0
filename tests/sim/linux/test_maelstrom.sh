#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed maelstrom`: verdicts, the run folder, and wrong options.
set -eu
. "${srcdir:-.}/tests/sim/linux/maelstrom.sh"

pass lin-kv broadcast
says 'partition 1 of 1'
says 'ok valid as set-full'
rm node.py
expect 0 "$seedbed" replay run
expect 0 "$seedbed" check run/history.jsonl

wrong 's/body\["echo"\]/"no"/' 'wrong echo' echo
wrong 's/^STORE = .*/print("hello", flush=True)/' 'only for messages.*: hello' echo

mkdir tree
printf '#!/bin/sh\r\n' >windows
chmod +x windows
for option in --workload=none --rate=fast --nemesis=fire --bin=tree --bin=windows \
    --concurrency=0 --consistency-models=nice --node-count=0 --share=none; do
    try 254 echo "$option"
    [ "$(wc -l <stderr)" -eq 1 ] || fail "$option: $(cat stderr)"
done
echo 'nodes: {maelstrom: ./node.py}' >s.yaml
run 254
