#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Scripts as clients and nodes: their functions, their verdicts, their mistakes,
# and their copies in run folders.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
here=$srcdir/tests/nodes/scripts
cd "$folder"

expect 0 "$seedbed" run "$here/scripts.yaml" --out all --trace text
digest=$(grep '"digest"' all/run.json)
grep -qE '"wakes" ?: ?70000' all/run.json || fail "run.json lacks a metric"
grep -qF 'fact: done {"a":1,"b":true}' all/trace.txt || fail "no fact in the trace"
grep -qE 'all.2$' all/output.txt || fail "nothing is printed"
expect 0 "$seedbed" run "$here/scripts.yaml" --out apart --isolation process
grep -qF "$digest" apart/run.json || fail "processes have another digest"
expect 0 "$seedbed" run "$here/limits-tour.yaml" --no-out

# Lines of a script: writes t.yaml, in which the script begins at line 5.
script() {
    printf 'duration: 2 s\nnodes: {count: 1, program: echo}\nclients:\n' >t.yaml
    echo '  - script: |' >>t.yaml
    printf '      %s\n' "$@" >>t.yaml
}

# pattern, then the lines of a script that violates the run with that message.
violates() {
    pattern=$1
    shift
    script "$@"
    expect 1 "$seedbed" run t.yaml --no-out
    says "script-error at .*, client 2: $pattern"
}

violates 't.yaml:6: assertion failed: assert\(1 == 2\)$' 'sleep("1 s")' 'assert(1 == 2)'
violates 't.yaml:5: assertion failed!$' 'local _, why = pcall(function() assert(false) end)' \
    'error(why, 0)'
violates 't.yaml:5: boom$' 'local function inner() assert(false, "boom") end' \
    'spawn(function()' '  inner()' 'end)'
says 'at t.yaml:5 in inner'
says 'at t.yaml:7 in task$'
violates 't.yaml:5: \{7, code = 5, why = \{"no", table: 1\}\}$' 'error{7, code = 5, why = {"no", {}}}'
violates 't.yaml:5: \{0, (0, ){11}\.\.\.\}$' 'error{("\0"):rep(99):byte(1, -1)}'
violates 't.yaml:5: own$' 'error(setmetatable({}, {__tostring = function() return "own" end}))'
violates 't.yaml:5: found 99, expected the id of a node' 'send(99, "x")'
says_not ' at seedbed/'
violates "t.yaml:5: found no module 'missing'" 'require "missing"'
violates 't.yaml:5: found coroutine.yield' 'coroutine.yield()'
violates "metric 'commits': Seedbed has one" 'metric("commits", 1)'
violates 'metric .m129.: expected at most 128' 'for i = 1, 129 do count("m" .. i) end'
violates 't.yaml:6: endless loop' '' 'while true do end'
violates 't.yaml:5: endless loop: the task waits' 'while true do sleep(0) end'
violates 't.yaml:5: endless loop: the task waits' 'while true do sleep(1) end'
violates 't.yaml:5: endless loop: the script sends' 'while true do pcall(send, 1, "x") end'
violates 't.yaml:5: the script needs more than 256 MiB' 'local _ = ("x"):rep(1 << 29)'

script 'spawn(function()' '  receive()' 'end)'
expect 2 "$seedbed" run t.yaml --no-out
says 'the script of client 2 has not finished: it waits at t.yaml:6;'
expect 0 "$seedbed" run t.yaml --no-out --set clients.0.background=true
script 'metric("seen", 1)'
expect 1 "$seedbed" run t.yaml --no-out --set 'expect.criteria=[seen >= 2]'
expect 2 "$seedbed" run t.yaml --no-out --set 'expect.criteria=[sen <= 2]'
says 'nothing in this run measured it; check its spelling'
expect 254 "$seedbed" run t.yaml --no-out --set 'expect.criteria=[availabilty >= 99%]'
grep -q 'availabilty is not built in' stderr || fail "$(cat stderr)"

# The globals of a script are not those of the built-in code.
script 'count, duration, table, pairs = 0, 5, nil, nil' 'assert(_G.count == 0)' \
    'assert(load("return duration")() == 5)' 'print(await(spawn(now)))' \
    'require("protobuf").encode("seedbed.kv.Request", {})' \
    'load{duration = "1 s", rate = "10/s", mix = {tick = now}}'
expect 0 "$seedbed" run t.yaml --no-out --set 'expect.criteria=[load_tick_ok >= 1]'

# pattern, then the keys of nodes that are refused with that message.
refused() {
    printf 'duration: 1 s\nnodes:\n  count: 1\n  %b\n' "$2" >refused.yaml
    expect 254 "$seedbed" run refused.yaml
    grep -q "$1" stderr || fail "$(cat stderr)"
}
echo >empty.lua
refused 'found an empty script' 'script_file: empty.lua'
refused 'only the key script_file' 'program: ./empty.lua'
refused 'YAML joins lines' 'script: >\n    -- fail\n    assert(false)'
refused 'YAML joins lines' 'script:\n    sleep(1) -- fail\n    assert(false)'
refused 'YAML joins lines' 'script: >\n    -- fail\n    assert(false)\n\n    sleep(1)'
refused 'YAML joins lines' 'script: "print(\\"a\\") -- fail\r\n    assert(false)\\n sleep(1)"'
refused ':4: .* not ASCII' 'script: local\0302\0240x'

# Comments that hide nothing. Each script reaches its error.
for text in 'error("end") -- why' '"-- why\\n error(\\"end\\")"' \
    '> # \0342\0202\0254\n    -- one\n    -- two\n\n    --[[ three ]]\n    error("end") -- why' \
    '>\n    print("--")\n    -- why\n      error("end")' \
    "'print(''--'')\\n    error(''end'') -- why'"; do
    printf 'title: \342\202\254\342\202\254\nduration: 1 s\nnodes:\n  count: 1\n  script: %b\n' "$text" >fine.yaml
    expect 1 "$seedbed" run fine.yaml --no-out
    says ': end$'
done

# Modules that wait while they load, and that require each other.
echo 'runs = (runs or 0) + 1 sleep("1 ms") return {}' >slow.lua
script 'local first = spawn(require, "slow")' 'local second = spawn(require, "slow")' \
    'sleep(0) cancel(first)' 'assert(require "slow" == await(second) and runs == 2)'
expect 0 "$seedbed" run t.yaml --no-out
echo 'if sleep then sleep(1) end require "egg"' >hen.lua
echo 'require "hen"' >egg.lua
violates "egg.lua:1: circular require: the module 'hen'" 'require "hen"'
violates "hen.lua:1: circular require: the module 'egg'" 'spawn(require, "egg") require "hen"'
expect 1 "$seedbed" run t.yaml --no-out --set 'expect.script=require "hen"'
says "observer.*egg.lua:1: circular require: the module 'hen'"

# A client that is restarted before its start still waits for it.
script 'assert(me.incarnation == 2 and now() == duration("1 s"))'
expect 0 "$seedbed" run t.yaml --no-out --set 'clients.0.start=1 s' \
    --set 'faults.timed=[{at: 100 ms, kind: kill, nodes: clients, for: 100 ms}]'

# A time-out is an outcome of load{}, however long the key is.
script 'local kv, key = require "kv", ("k"):rep(1024)' \
    'local function get() kv.get(key, "100 ms") end' \
    'assert(load{duration = "1 ms", mix = {get = get}}.timeout == 1)'
expect 0 "$seedbed" run t.yaml --no-out --set expect.linearizable=false \
    --set 'expect.may_idle=[clients.0]'

# Mistakes that are found before the run.
script 'local x = 1' 'x = = 2'
expect 254 "$seedbed" run t.yaml
complains "seedbed run: t.yaml:6: unexpected symbol near '='"
mkdir -p tests/lib
printf 'local helper = require("lib.helper")\nhelper.check()\n' >tests/main.lua
printf 'require "other"\nreturn {check = function()\n  assert(now() < 0)\nend}\n' \
    >tests/lib/helper.lua
printf -- '-- require "lib.helper"\nend\n' >tests/other.lua
expect 254 "$seedbed" run t.yaml --set clients.0.script_file=tests/main.lua
complains "seedbed run: tests/other.lua:2: <eof> expected near 'end'"
script 'sleep(1)'
expect 254 "$seedbed" run t.yaml --set clients.0.script_file=none.lua
complains "seedbed run: --set clients.0.script_file=none.lua: clients.0.script_file: \
none.lua: No such file or directory"
expect 254 "$seedbed" run t.yaml --set clients.0.rate=5/s
grep -q 'clients.0.rate: found a key that scripts' stderr || fail "$(cat stderr)"
echo '    program: echo' >>t.yaml
expect 254 "$seedbed" run t.yaml
complains "seedbed run: t.yaml:4:5: clients.0.script: found it beside program, \
expected one or the other"

# A retest takes today's scripts, also if a group has another place.
groups() {
    cat >today.yaml <<END
duration: 1 s
nodes: {groups: [$1 {name: b, count: 1, script_file: node.lua}]}
clients: [{script: "sleep(1000) assert($2)"}]
expect: {script: "on('node.start', function() assert($3) end)"}
END
}
echo 'error("old")' >node.lua
groups '' false 'now() < 9'
expect 1 "$seedbed" run today.yaml --out old
expect 1 "$seedbed" retest old --repeat 1
says_not 'old copies'
echo 'return' >node.lua
groups '{name: a, count: 1, script: "error()"},' true false
expect 1 "$seedbed" retest old --repeat 1 --program-of today.yaml
says 'today.yaml:4: assertion failed'
groups '{name: a, count: 1, script: "error()"},' true true
expect 0 "$seedbed" retest old --repeat 1 --program-of today.yaml
sed -i 's/name: b/name: c/' today.yaml
expect 254 "$seedbed" retest old --repeat 1 --program-of today.yaml
says "found no group for the plan's b"

# A moved folder needs none of the files, and has the same lines.
printf -- '-- \342\202\254\r\n' >tests/other.lua
script 'sleep(1)'
set -- --set clients.0.script_file=tests/main.lua
expect 1 "$seedbed" run t.yaml --out run "$@"
expect 1 "$seedbed" sweep t.yaml --seeds 1..2 --out sweep "$@"
echo 'return 1' >tests/other.lua
expect 254 "$seedbed" sweep t.yaml --seeds 1..2 --out sweep --resume "$@"
rm -r tests t.yaml
mv run moved
expect 1 "$seedbed" replay moved
says '^the same: '
expect 0 "$seedbed" shrink moved --jobs 1 --for 1h
grep -qF 'lib/helper.lua:3: assertion failed' moved/shrunk/run.json ||
    fail "the shrunk run fails elsewhere"
nothing_left
