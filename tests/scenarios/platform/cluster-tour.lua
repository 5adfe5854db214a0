-- SPDX-License-Identifier: Apache-2.0
local http = require "http"
local services = require "services"
local tour = require "tour"
local call, like, between = tour.caller("cluster"), tour.like, tour.between
local tenant = tour.caller("cluster", {tenant = "t"})

local function post(operation, body, key)
  return http.post(1, "/api/" .. operation, body, {headers = {["Idempotency-Key"] = key}})
end
local function configure(settings)
  local change = fault{kind = "config", nodes = "n1", config = settings}
  sleep("10 ms")
  return change
end
local function publish(topic, size) services.events.publish{topic = topic, data = ("x"):rep(size or 0)} end

-- Names of operations
call("nothing", {}, "unknown_operation: found 'cluster.nothing', expected one of cluster.status, cluster.describe, "
  .. "cluster.export, cluster.watch, cluster.position")
tour.caller("reg")("x", {}, "unknown_operation: found 'reg.x', expected an operation of cluster, registry, events, "
  .. "config, telemetry, coordination, economics, experiments")
tour.caller("events", {tenant = "t"})("stats", {}, "forbidden")
tour.caller("events", {stale = true})("store", {type = "t"}, "invalid")
local change = configure{services = "config, registry"}
local described = {}
for _, one in ipairs(call("describe").operations) do described[one.name] = one end
like(described, {["events.store"] = tour.absent, ["registry.register"] = {query = false}, ["config.list"] = {
  query = true, request = {{name = "path", type = "string", repeated = false}, {type = "uint64"}, {name = "after"}},
  answer = {{name = "entries", type = "Entry", repeated = true}, {}}}})
tour.caller("events")("stats", {}, "unknown_operation")
tour.caller("config")("define", {path = "a", value = 1}, {}, "updated")
change:heal()
sleep("10 ms")
tour.caller("telemetry")("metrics", {}, {series = {}})

-- Equal values of JSON have one text.
local DEEPEST = ("["):rep(80) .. ("]"):rep(80)
for given, stored in pairs{
  [' { "b" :\t[ 1 ,true,false, null ] ,\r\n"a":{},"":[]} '] = '{"":[],"a":{},"b":[1,true,false,null]}',
  ["[-0,1.0,1E2,25e-1,-1.5e+3,0.1,0.30000000000000004,1e300,90071992547409930,9007199254740992.0]"] =
    "[0,1,100,2.5,-1500,0.1,0.30000000000000004,1e+300,90071992547409930,9007199254740992.0]",
  [ [["\u0041\/\"\\\b\f\n\r\t\u001f \u00e9é€\ud83d\uDE00\ud800\udc00\udbff\udfff\u007f\u0080\ue000"]] ] =
    [["A/\"\\\b\f\n\r\t\u001f éé€]] .. '\u{1f600}\u{10000}\u{10ffff}\x7f\u{80}\u{e000}"',
  [DEEPEST] = DEEPEST} do
  local id = post("events/store", '{"type":"t","pid":null,"metadata":[],"data":' .. given .. "}").json.ids[1]
  like(post("events/get", {id = id}).body:match('"data":(.*),"metadata":{},'), stored)
end
like(post("economics/deposit", '{"name":"a","balance":1e1}').body, '{"name":"a","balance":10}')
like(post("economics/deposit", '{"name":"a","balance":"90"}').json.balance, 100)
like(post("economics/create_auction", '{"kind":"DUTCH","duration":"90000000000"}').json,
     {kind = "dutch", duration = 90e9})
like(post("events/count", '{"offset":4294967295,"oldest_first":false}').body, '{"count":0}')
like(post("telemetry/record", '{"samples":[{"name":"l","labels":{"b":"","c":"","a":""}}]}').body, "{}")
assert(post("telemetry/metrics", {prefix = "l"}).body:find('"labels":{"a":"","b":"","c":""}', 1, true))
assert(post("experiments/create", {name = "x", nodes = {"a"}, hold = true}).body:find('"latency_increase":10%.0,'))

-- A mistake is named, with its place.
for _, case in ipairs{
  {"{", 2, "a name in quotes"}, {'{"a" 1}', 6, "':'"}, {'{"a":1 "b"', 8, "',' or '}'"}, {"[1 2]", 4, "',' or ']'"},
  {"[1,]", 4, "a value"}, {"tru", 1, "a value"}, {"-x", 2, "a digit"}, {"1.", 3, "a digit"}, {"1e", 3, "a digit"},
  {"01", 2, "the end"}, {"{} x", 4, "the end"}, {'"a', 3, "the end of the string"},
  {'"\n"', 2, "the end of the string"},
  {'"\x80"', 2, "UTF-8"}, {'"\\x"', 3, "an escape such as \\n"}, {'"\\u12g"', 6, "a hexadecimal digit"},
  {'"\\ud800"', 8, "a pair of surrogates"}, {'"\\udc00\\udc00"', 14, "a pair of surrogates"},
  {'"\\udfff"', 8, "a pair of surrogates"}, {("["):rep(101), 102, "less nesting"}} do
  like(post("events/store", case[1]).json.message, ("bad JSON at byte %d: expected %s"):format(case[2], case[3]))
end
local UINT32, UINT64 = "expected an integer from 0 to 4294967295", "expected an integer from 0 to 18446744073709551615"
for operation, cases in pairs{
  ["events/store"] = {
    ["true"] = "expected an object", ['{"é":1}'] = "??: events.Event has no such field",
    ['{"type":1}'] = "type: expected a string", ['{"type":"\\u0000"}'] = "type: expected text without NUL",
    ['{"id":1,"id":1}'] = "id: expected this name only once", ['{"metadata":[1]}'] = "metadata: expected an object",
    ['{"data":{"a":1,"a":2}}'] = "data.a: expected this name only once",
    ['{"data":1e999}'] = "data: expected a smaller number",
    ['{"data":[' .. DEEPEST .. "]}"] = "data: expected at most 80 levels", ['{"node":4294967296}'] = "node: " .. UINT32,
    ['{"id":-1}'] = "id: " .. UINT64, ['{"id":1.5}'] = "id: " .. UINT64, ['{"id":"1 s"}'] = "id: " .. UINT64,
    ['{"id":[]}'] = "id: " .. UINT64, ['{"id":18446744073709551616}'] = "id: " .. UINT64},
  ["events/query"] = {['{"oldest_first":1}'] = "oldest_first: expected true or false",
                      ['{"within":"soon"}'] = 'within: expected nanoseconds, or a duration such as "5 s"'},
  ["telemetry/record"] = {['{"samples":1}'] = "samples: expected a list",
                          ['{"samples":[{},{"kind":1}]}'] =
                            "samples[1].kind: expected one of counter, gauge, histogram"},
  ["experiments/report"] = {['{"cpu":"1"}'] = "cpu: expected a number"},
  ["cluster/export"] = {['{"after":"abc"}'] = "after: expected a string in base64",
                        ['{"after":"a==="}'] = "after: expected a string in base64",
                        ['{"after":"ab=c"}'] = "after: expected a string in base64",
                        ['{"table":"events.events","after":"/w=="}'] = "after is malformed"}} do
  for body, message in pairs(cases) do
    like(post(operation, body).json, {error = "invalid", message = message}, body)
  end
end
like(post("registry/lookup", {name = "x" .. ("€"):rep(400)}).json.message,
     "no process has the name x" .. ("€"):rep(324))

-- Watches
local start = services.cluster.position().after
local function watched(request, expected, options)
  request.after = start + (request.after or 0)
  local code, answer = services.refusal("cluster.watch", request, options)
  like(code or table.concat(tour.list(#answer.events, function(i) return answer.events[i].id - start end), " "),
       expected)
end
for _, topic in ipairs{"a", "a.b", "a.b.c", "ab.b"} do publish(topic) end
for pattern, ids in pairs{a = "1", ["*"] = "1", ["a.>"] = "2 3", ["*.b"] = "2 4", ["a.*.c"] = "3", b = "timeout",
                          [""] = "invalid", ["a*"] = "invalid", [">.a"] = "invalid"} do
  watched({pattern = pattern}, ids)
  watched({patterns = {pattern}}, ids)
end
watched({pattern = ">", after = 1, limit = 2}, "2 3")
watched({pattern = ">", after = 5}, "invalid")
watched({pattern = ">", after = 5}, "timeout", {stale = true})
watched({pattern = ">"}, "timeout", {tenant = "t"})
watched({pattern = "a", patterns = {"a"}}, "invalid")
watched({patterns = {"a", "."}}, "invalid")
watched({patterns = tour.list(16, function(i) return i < 16 and "a" or "ab.*" end)}, "1 4")
watched({patterns = tour.list(17, function() return "a" end)}, "invalid")

-- A waiting watcher gets even an event that is too large to keep. That event displaces no others.
local big = tour.waits("cluster.watch", {patterns = {"x", "big"}, after = start})
publish("big", 9000)
big{events = {{data = tour.length(9000)}}}
watched({pattern = "big"}, "expired")
watched({pattern = "a"}, "1")
for _ = 1, 8 do publish("flood", 1000) end
watched({pattern = "a"}, "expired")
watched({pattern = "a", after = 1}, "timeout")
watched({pattern = "flood", after = 6}, "expired")
watched({pattern = "flood", after = 7}, "8 9 10 11 12 13")

-- The tenant with the most events gives way first.
local function create(name)
  return services.experiments.create({name = "x", nodes = {"a"}, hold = true}, {tenant = name}).id
end
create("quiet")
local loud = create("loud")
for _ = 1, 20 do services.experiments.update{id = loud} end
watched({pattern = ">"}, "14 15", {tenant = "quiet"})
watched({pattern = ">"}, "expired", {tenant = "loud"})
watched({pattern = ">", after = 33}, "34 35 36 37", {tenant = "loud"})
watched({pattern = "flood", after = 11}, "12 13")
for _ = 1, 8 do publish("flood", 1000) end
watched({pattern = ">"}, "expired", {tenant = "quiet"})
like(tour.rows("cluster.shares"), 0)

-- An answer to a key is kept for cluster_key_lifetime, within cluster_key_memory.
local function deposit(key, name) return post("economics/deposit", {name = name or "k", balance = 1}, key).json end
for round = 0, 1 do
  for _ = 1, 2 do
    like(deposit("wrong", ""), {error = "invalid", message = "a name has 1 to 255 bytes"})
    like(deposit("wrong").error, "key_reused")
    for i = 1, 3 do like(deposit("k" .. i).balance, 3 * round + i) end
    like(deposit("k4").error, "quota")
    like(post("economics/account", {name = "k"}, "k1").json.balance, 3 * round + 3)
    sleep("600 ms")
  end
end

-- Exports. The status has about the memory that the rows take.
services.config.define{path = "a", value = {'"'}, choices = {{'"'}}}
services.economics.deposit{name = 'q"\n,'}
tour.skip_events()
call("export", {table = "economics.accounts"}, {csv = 'name,balance\n"a",100\n"k",6\n"q""\n,",0\n', after = ""})
call("export", {table = "config.entries"}, {csv = "path,value,updatable,range,choices,standard,version,changes\n"
  .. [=["a","[""\""""]",false,,"[[""\""""]]","[""\""""]",2,2]=] .. "\n"})
local status = call("status", {}, {node = 1, leader = 1, term = 1, mode = "normal", calls = 0, waiting = 0, shed = 0})
call("export", {table = "none"}, "not_found: no such table, expected one of "
  .. table.concat(tour.list(#status.tables, function(i) return status.tables[i].name end), ", "))
tenant("export", {table = "config.entries"}, "forbidden")
tenant("status", {}, {node = 1, mode = "normal", tables = {}, digest = "", applied = 0})
local function register(i, size)
  return services.refusal("registry.register",
                          {namespace = "n", name = ("%03d"):format(i), pid = "p", metadata = {x = ("x"):rep(size)}})
end
for i = 1, 3 do assert(not register(i, 70000)) end
tour.skip_events()
local page = call("export", {table = "registry.names"})
like(#page.after, between(1, 20))
assert(call("export", {table = "registry.names", after = page.after}, {after = ""}).csv:find('^"n","003",[^\n]*\n$'))
local grown, sum = services.cluster.status(), 0
for _, one in ipairs(grown.tables) do
  sum = sum + one.bytes
  if one.name == "registry.names" then like(one, {rows = 3, bytes = between(3 * 70140, 3 * 70170)}) end
  if one.rows == 0 then like(one.bytes, 0) end
end
like(grown, {memory_used = between(sum + 1, sum + 1000), applied = status.applied + 3})
assert(grown.digest ~= status.digest)
services.registry.leave{pid = "p"}

-- At 15/16 of the lower budget, the tables stop growing. All other commands go on.
local function fill(budget)
  local i = 0
  repeat i = i + 1 until register(i, 1000)
  like(register(i, 1000), "no_memory")
  return like(services.cluster.status(), {memory_budget = budget, memory_used = between(budget * 0.88, budget * 0.95)})
end
configure{cluster_memory = "96 KiB"}
local short = fault{kind = "memory", nodes = "n1", amount = "64 KiB"}
like(fill(65536).shed, 2)
short:heal()
fill(98304)
tour.skip_events()
tour.restart()
http.get(1, "/api/cluster/position") -- Only a GET replaces the lost connection.
like(register(999, 3000), "no_memory")
like(deposit("full").balance, 7)
short = fault{kind = "memory", nodes = "n1", amount = "64 KiB"}
sleep("10 ms")
like(register(1, 1065), "no_memory")
like(register(1, 1064), nil)
like(deposit("fuller").error, "no_memory")
services.telemetry.record{samples = {{name = "l.new"}, {name = "l", labels = {a = "", b = "", c = ""}}}}
like(services.telemetry.metrics{prefix = "l"}.series, {{value = 2}})
services.registry.leave{pid = "p"}
like(deposit("fuller").balance, 8)
short:heal()
sleep("2 s")
publish("last")
tour.skip_events()
tour.finish()
