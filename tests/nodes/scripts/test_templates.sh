#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The driver `http`, and the workloads `inserts` and `replicas`.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
cp "$srcdir/tests/nodes/scripts/replica.lua" .
# scenario CLIENTS...
scenario() {
    printf 'duration: 60 s\nend_when: [clients]\nnodes: {count: 3, script_file: replica.lua}\nclients:\n' >s.yaml
    printf '  - %s\n' "$@" >>s.yaml
}
# run STATUS BUG [SETTING...]
run() {
    status=$1 bug=$2
    shift 2
    for setting; do
        set -- "$@" "--set=clients.0.config.$setting"
        shift
    done
    expect "$status" "$seedbed" run s.yaml --no-out "--set=nodes.config.bug=$bug" "$@"
}
refused() {
    run 254 none "$2"
    [ "$(grep -c -- "$1" stderr)/$(wc -l <stderr)" = 1/1 ] || fail "$2: $(cat stderr)"
}
http='driver: http, port: 80, patience: 3 s' list='list: GET /list, list.at: rows.*'
inserts="{count: 2, workload: inserts, config: {$http, $list, finish: 1 s, add: 'POST /add {value}'}}"

# An answer that proves nothing is neither a success nor a refusal.
scenario "$inserts"
for bug in none lag soft queue late hangup; do
    run 0 $bug
    says 'rows_compared'
done
run 0 hangup 'add=GET /add?n={value}' 'address=n1:80'
run 1 twice
says 'an entry was applied twice'
says '^  rows        n1 has 7[0-9]{12} 2 times; history.jsonl'
run 1 lose
says 'an acknowledged entry is lost'
run 1 late 'refused=404|503 busy'
says 'a refused entry was applied'
run 0 late 'refused=503 other|500 busy'
run 1 diverge
says '^ +only on n3: stray$'
run 1 order
says 'n3 has [0-9]+ rows; row 1: 7'
run 0 order sort=true
run 1 broken
says 'n3: .*the answer is 500'
run 2 clock
says 'the rows keep changing'
run 2 none list.at=other
says 'could not begin.*config.list does not show an added entry'
run 2 none add.ok=stored
says 'could not begin.*config.add: the answer is 200'
run 0 none 'setup=GET /kv/none' 'setup.ok=200|404'
for wrong in 'POST /add' '/add {value}' 'POST /add {value} {vaule}' 'GET /add {value}' 'POST /add {value:hex}'; do
    refused 'config.add: found .*, expected METHOD /PATH .* with {value}$' "add=$wrong"
done
refused 'config.refused: found' 'refused=503|'

# A comparison of nothing is no pass.
replicas="{start: 2 s, workload: replicas, config: {$http, $list}}"
scenario "$replicas"
run 2 none
says 'nothing was compared: config.list finds no row'
run 2 none list.at=rows
says 'nothing was compared: config.list finds no row'
run 2 none port=81
says 'nothing was compared: n1: failed: .*no connection'
scenario "{workload: replicas, config: {$http, list: GET /list}}"
run 2 none
says 'nothing was compared: .*set config.list.at'
scenario "$replicas" "{script: 'require(\"http\").post(\"n1:80\", \"/add\", \"a\")'}"
run 0 none
run 1 diverge
says '^  rows        n1 has 1 rows; row 2: none$'
for rows in '["a", ""]' '["a", null]'; do
    expect 1 "$seedbed" run s.yaml --no-out "--set=nodes.config.rows='$rows'"
    says 'n3 has 2 rows'
done

scenario "{count: 2, workload: registers, config: {$http, finish: 2 s, read: 'GET /kv/{key}',
    write: 'PUT /kv/{key} {\"text\": \"{value}\"}'}}"
run 0 none
run 1 lose
says '^  linearizability at '
run 2 none 'read=GET /kv/other{key}'
says 'could not begin.*found nothing after a write of 007'
run 254 none wirte.ok=1
grep -q 'config.wirte is missing' stderr || fail "$(cat stderr)"

# Values stay text, in the path and in the body.
cat >odd.lua <<'END'
return function(store)
  store:write("a b/%1{value}", '0"\\%1{key}')
  assert(require("http").get("n1:80", "/kv/a%20b%2F%251%7Bvalue%7D").body == '0"\\%1{key}')
end
END
expect 0 "$seedbed" run s.yaml --no-out --set clients.0.workload=odd
