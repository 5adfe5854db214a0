-- SPDX-License-Identifier: Apache-2.0
local http = require "http"
local protobuf = require "protobuf"
local services = require "services"
local websocket = require "websocket"

-- Calls from before the first election end soon after it.
local early = {}
for i = 1, 6 do early[i] = spawn(http.post, i % 3 + 1, "/api/events/store_batch", {}) end
for _, task in ipairs(early) do assert(await(task).status == 200 and now() < duration("900 ms")) end

local tour = require "tour"
local like, economics, MS = tour.like, services.economics, duration("1 ms")

local CALLS = 13 -- the channel, of nodes/node.h
local HOP, PAY, balance = 2, {name = "a", balance = 1}, 0 -- Times are in milliseconds.

local function takes(low, high, f, ...)
  local before = now()
  local result = f(...)
  like((now() - before) / MS, tour.between(low, high), "milliseconds")
  return result
end
local function hops(most, ...) return takes(0, most * HOP + 1, ...) end
local function post(node) return http.post(node, "/api/economics/deposit", PAY) end
local function paid(account)
  balance = balance + 1
  like(account.balance, balance)
end
local function status(node) return services.cluster.status(nil, {node = node}) end
local function watch(pattern, options)
  return spawn(services.refusal, "cluster.watch", {pattern = pattern, after = services.cluster.position().after},
               options)
end

-- The first command needs a stream and a session. A follower adds one trip to the leader.
paid(economics.deposit(PAY))
sleep("10 ms")
paid(hops(4, economics.deposit, PAY))
for node = 1, 3 do
  local at, more = {node = node}, node == config.leader and 0 or 2
  like(hops(4, status, node), {node = node, leader = config.leader})
  paid(hops(10 + 3 * more, economics.deposit, PAY, at))
  paid(hops(4 + more, economics.deposit, PAY, at))
  like(hops(4 + more, economics.account, PAY, at).balance, balance)
  like(hops(2, economics.account, PAY, {node = node, stale = true}).balance, balance)
  paid(hops(6 + more, post, node).json)
  paid(hops(4 + more, post, node).json)
  hops(4 + 2 * more, services.coordination.arrive, {name = "b" .. node, agent = "a", count = 1}, at)

  -- A request in a pipeline begins as soon as the one before it is answered.
  local stream <close> = assert(connect(node, nil, http.CHANNEL))
  stream:write(("POST /api/events/store_batch HTTP/1.1\r\nHost: n1\r\nContent-Length: 0\r\n\r\n"):rep(3))
  for i = 1, 3 do like(hops((i == 1 and 4 or 2) + more, http.read, stream).status, 200) end

  -- An event reaches a waiting call without waiting for a heartbeat, however long the call has waited.
  local waiter, other = watch("news.a", {node = node, wait = "1 min"}), watch("news.*.c", {node = node, wait = "3 s"})
  sleep("2.5 s")
  like(status(node), {calls = 2, waiting = 2})
  services.events.publish{topic = "news.a"}
  like(hops(more / 2, await, waiter), nil)
  like(takes(480, 510, await, other), "timeout")
  like(status(node), {calls = 0, waiting = 0, shed = 0, memory_used = status(1).memory_used})
end

-- Casts take no time, and happen once. So do commands of the gateway that overlap.
for _ = 1, 5 do services.cast("economics.deposit", PAY) end
for _, task in ipairs(tour.list(5, function() return spawn(post, 2) end)) do like(await(task).status, 200) end
balance = balance + 10
if not config.faults then return count("finished") end

-- Sessions that have expired are replaced.
sleep("25 s")
paid(hops(12, economics.deposit, PAY))
paid(takes(50, 85, post, 2).json) -- The node pauses for a quarter of a heartbeat.

-- Waiting calls get a quarter of the memory that the tables leave, and so do the others.
services.events.store({type = "t", data = ("x"):rep(30000)})
economics.account(PAY, {node = 2})
local short = fault{kind = "memory", nodes = "n2", amount = status(2).memory_used + 100000 .. " B"}
local function crowd(path, request, pause)
  local tasks = tour.list(4, function()
    sleep(pause)
    return spawn(http.post, 2, path, request)
  end)
  local codes = tour.list(4, function(i) return await(tasks[i]).json.error end)
  table.sort(codes)
  return codes
end
for _ = 1, 2 do
  local large = {name = ("x"):rep(10000)}
  like(crowd("/api/registry/wait_for?wait=200ms", large, "20 ms"), {"busy", "busy", "timeout", "timeout"})
  like(crowd("/api/registry/lookup", large, 0), {"busy", "busy", "not_found", "not_found"})
end
like(http.post(2, "/api/registry/lookup", {name = ("x"):rep(50000)}).status, 404)
do -- Stale queries that arrive together need no memory together.
  local wire <close> = assert(connect(2, nil, CALLS))
  local request = protobuf.encode("seedbed.call.Request", {id = 1, operation = "cluster.position", stale = true})
  wire:write(string.pack(">s4", request):rep(100))
  for _ = 1, 100 do like(protobuf.decode("seedbed.kv.Reply", wire:receive("10 ms")).status, "OK") end
end
like(status(2).shed, 8)
short:heal()
like(status(2).memory_budget, 0)

-- A node that is cut off holds a call of the gateway for ten election time-outs, and others for three.
local stale = watch("late", {node = 2, wait = "1 min", stale = true})
local fresh = spawn(http.get, 2, "/api/cluster/watch?pattern=late&wait=1min")
local socket = assert(websocket.connect(2, "/ws"))
sleep("50 ms")
local cut = fault{kind = "partition", groups = {{"n2"}, {"n1", "n3"}}}
local sent = spawn(takes, 9010, 9020, http.post, 2, "/api/events/publish", {topic = "maybe"})
sleep("1 s")
like(hops(2, status, 2), {mode = "safe_mode", leader = 0})
socket:send{subscribe = "late", after = 0}
like(socket:next("5 ms"), {subscribed = "late"})
spawn(function()
  local wire <close> = assert(connect(2, nil, CALLS))
  wire:send(protobuf.encode("seedbed.call.Request", {id = 1, operation = "economics.deposit"}))
  like(protobuf.decode("seedbed.kv.Reply", takes(2703, 2710, wire.receive, wire)),
       {status = "NOT_LEADER", leader = 0, value = ""})
  like(status(2).waiting, 2) -- Only the stale watchers are left.
end)
like(takes(9010, 9020, post, 2), {status = 503, json = {error = "unavailable"}})
like(await(sent), {status = 504, json = {error = "unknown"}})
like(await(fresh, 0).status, 503)
assert(http.get(2, "/metrics").body:find("\nseedbed_telemetry_read 1\n"))

-- When it is back, a snapshot wakes its stale watchers.
services.events.publish{topic = "late"}
for _ = 1, 45 do paid(economics.deposit(PAY)) end
cut:heal()
like(takes(0, 1000 + 500, await, stale), nil) -- The nodes must dial again.
like(socket:next("5 ms"), {topic = "late"})
socket:close()
for node = 2, 3 do paid(takes(0, 100, post, node).json) end

-- Calls outlast the leader, and go on as soon as there is another.
local waiter, timed = watch("next", {wait = "1 min"}), watch("none", {wait = "3 s", node = 1})
local wire = assert(connect(2, nil, CALLS))
sleep("50 ms")
wire:send(protobuf.encode("seedbed.call.Request", {id = 1, operation = "events.store_batch"}))
local under_way = {spawn(post, 2), spawn(post, 3), spawn(economics.deposit, PAY),
                   spawn(economics.account, PAY, {node = 3})}
sleep("3 ms")
local kill = fault{kind = "kill", nodes = "n1"}
takes(0, 1000, function() for _, task in ipairs(under_way) do await(task) end end)
for i = 1, 2 do like(await(under_way[i]).status, 200) end
-- It has no session, so it is not repeated.
like(protobuf.decode("seedbed.kv.Reply", wire:receive(0)).status, "UNKNOWN")
balance = balance + 3
kill:heal()
like(takes(0, 2200, await, timed), "timeout")
services.events.publish{topic = "next"}
like(hops(1, await, waiter), nil)
paid(hops(14, post, 1).json)

-- A wait goes on at another node if its node falls silent.
for node = 1, 3 do
  waiter = watch("next", {wait = "1 min"})
  sleep("100 ms")
  local pause = fault{kind = "pause", nodes = node}
  sleep("1.5 s")
  services.events.publish({topic = "next"}, {node = node % 3 + 1})
  like(hops(1, await, waiter), nil)
  pause:heal()
  sleep("500 ms")
end

-- A call to one node notices that the node has lost power, although nothing closes the stream.
paid(economics.deposit(PAY, {node = 2}))
local call = spawn(economics.deposit, PAY, {node = 2})
sleep("3 ms")
fault{kind = "crash", nodes = 2, duration = "100 ms"}
paid(takes(490, 540, await, call))
for node = 1, 3 do like(status(node), {calls = 0, waiting = 0}) end

-- A leader that is stopped hands over, so calls need not wait for an election time-out.
sleep("1 s")
local leader = status(1).leader
local others = {leader % 3 + 1, (leader + 1) % 3 + 1}
for _, node in ipairs(others) do
  for _ = 1, 8 do http.get(node, "/api/cluster/position") end -- Only a GET replaces a lost connection.
  paid(post(node).json)
end
local stop = fault{kind = "stop", nodes = leader}
for _, node in ipairs(others) do paid(takes(0, 100, post, node).json) end
stop:heal()
sleep("1 s")

fault{kind = "kill", nodes = {1, 3}}
sleep("1 s")
like(economics.account(PAY, {stale = true}).balance, balance)
assert(#services.cluster.describe().operations > 0)
like(takes(100, 100, pcall, economics.deposit, PAY, {limit = "100 ms"}), false)
count("finished")
