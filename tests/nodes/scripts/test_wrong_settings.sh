#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A wrong setting of a module is refused, and is never a failure of the system.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
cat >s.yaml <<'END'
duration: 30 s
end_when: [clients]
nodes: {count: 1, script: return}
clients: [{script_file: client.lua, config: {reads: stale, loses: any, finish: 1 s, hold: 1 ms, think: 1 ms}}]
expect: {linearizable: false}
END
cat >store.lua <<'END'
local store, rows = {}, {}
function store:add(value) sleep("1 ms") rows[#rows + 1] = value end
function store:list() sleep("1 ms") return table.move(rows, 1, #rows, 1, {}) end
return store
END

# the words of the refusal, the script, and options
refused() {
    words=$1
    echo "$2" >client.lua
    shift 2
    expect 254 "$seedbed" run s.yaml "$@"
    if [ "$(wc -l <stderr)" != 1 ] || ! grep -q "$words" stderr; then
        fail "expected '$words': $(cat stderr)"
    fi
    [ ! -e out ] || fail "a refused run has a folder"
}

entries='require "entries" (require "store")'
for wrong in 'size=2 KiB' size=12 reads=fresh loses=some finish=soon patience=1.5 sort=no; do
    refused "config.${wrong%=*}: found ${wrong#*=}, expected" "$entries" --set "clients.0.config.$wrong"
done
expect 0 "$seedbed" run s.yaml --no-out --set clients.0.config.size=2048
expect 254 "$seedbed" sweep s.yaml --no-out --repeat 3 --set clients.0.config.size=1
lock='require "locks" {acquire = now, release = now}'
refused 'config.hold: found long' "$lock" --set clients.0.config.hold=long
refused 'config.address: found n1' 'require "redis".store()' --set clients.0.config.address=n1
for wrong in 'rate = 5' 'duration = "long"' 'think = "3 days ago"' 'grace = true' 'users = -1'; do
    refused "load: ${wrong%% *}: found" "load{mix = {a = now}, $wrong}"
done
refused 'random_calls: tenants' 'require "services".random_calls{tenants = 10}'

# A script may catch the error. Its own errors are still violations.
echo 'assert(not pcall(load, {})) error("mine")' >client.lua
expect 1 "$seedbed" run s.yaml --no-out
says mine
