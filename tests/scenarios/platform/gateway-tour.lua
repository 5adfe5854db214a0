-- SPDX-License-Identifier: Apache-2.0
local http = require "http"
local protobuf = require "protobuf"
local services = require "services"
local tour = require "tour"
local websocket = require "websocket"
local like, POSITION = tour.like, "/api/cluster/position"

local function get(path, status, options) return like(http.get(1, path, options), {status = status}, path) end
local function post(path, body, status, options)
  return like(http.post(1, path, body, options), {status = status}, path).json
end
local function publish(topic, size) services.events.publish{topic = topic, data = ("x"):rep(size or 0)} end

-- Without users, only the own site and gateway_hosts are admitted.
for headers, status in pairs{
  ["Host: LOCALHOST:80"] = 200, ["Host: 10.0.0.1"] = 200, ["Host: [::1]"] = 200, ["Host: other"] = 403,
  ["Host: n1:8\r\nOrigin: http://n1:8"] = 200, ["Host: n1\r\nOrigin: http://friend:80"] = 200,
  ["Host: n1\r\nOrigin: http://other"] = 403, ["Host: n1\r\nOrigin: null"] = 403} do
  local stream <close> = assert(connect(1, nil, http.CHANNEL))
  stream:write("GET " .. POSITION .. " HTTP/1.1\r\n" .. headers .. "\r\n\r\n")
  like(http.read(stream, "1 s"), {status = status}, headers)
end
post("/login", {user = "a", password = "b"}, 400)

-- Paths, methods, and fields in the URL
assert(get("/", 200).body:find("<script"))
get("/health", 404)
get("/other", 404)
like(get("/login", 405).headers.allow, "POST")
like(http.post(1, "/metrics", ""), {status = 405, headers = {allow = "GET, HEAD"}})
like(http.request(1, "PUT", POSITION), {status = 405, headers = {allow = "POST"}})
like(http.request(1, "HEAD", POSITION), {status = 200, body = ""})
post("/api/events/store?type=a+b%21&&data=[1]&metadata={%22k%22:%22v%22}&node=7&pid=8", "", 200)
like(get("/api/events/query?oldest_first&within=5s", 200).json.events,
     {{type = "a b!", data = {1}, metadata = {k = "v"}, node = 7, pid = "8"}})
post("/api/experiments/report?cpu=1.5&variant=candidate", "", 404)
post("/api/events/store?type=a", "1", 400)
for query, status in pairs{["wait=1h"] = 200, ["wait=61min"] = 400, ["wait=x"] = 400,
                           ["stale=%z"] = 400, ["a=1"] = 400} do
  get(POSITION .. "?" .. query, status)
end
for value, status in pairs{["true"] = 400, ["1"] = 400, ["false"] = 200} do
  post("/api/events/store?stale=" .. value, {type = "a"}, status)
end
like(services.refusal("events.store", {type = "a", data = ("x"):rep(262144)}), "too_large")

-- The page of metrics has the status and the telemetry.
services.telemetry.record{samples = {{name = "g", kind = "gauge", value = -2, labels = {["a_b.c__d_1"] = "v"}},
  {name = "h", kind = "histogram", value = 3}, {name = "h", kind = "histogram", value = 5}}}
local status, page = services.cluster.status(), get("/metrics", 200).body
for _, line in ipairs{
  "leader 1\n", "term 1\n", "applied_index " .. status.applied, "memory_bytes ", "memory_budget_bytes 0\n", "calls 0\n",
  "shed_total 0\n", 'table_rows{table="events.events"} 2\n', 'telemetry_total{name="events.stored"} 2\n',
  'telemetry_value{name="g",label_a_b_02ec_05f_d_05f1="v"} -2\n', 'telemetry_samples_sum{name="h"} 8\n',
  'telemetry_samples_count{name="h"} 2\n', 'telemetry_samples{quantile="0.5",name="h"} 3\n',
  'telemetry_samples{quantile="0.99",name="h"} 5\n', "telemetry_read 1\n"} do
  assert(page:find("\nseedbed_" .. line, 1, true), line)
end
like(select(2, page:gsub("\nseedbed_", "")), 14 + #status.tables)
local change = fault{kind = "config", nodes = "n1", config = {services = "events"}}
sleep("10 ms")
page = get("/metrics", 200).body
assert(page:find("\nseedbed_telemetry_read 0\n") and page:find("TYPE seedbed_telemetry_samples summary"))
change:heal()

-- WebSockets
local socket = assert(websocket.connect(1, "/ws"))
local function gets(...)
  for _, expected in ipairs{...} do like(socket:next("5 ms"), expected) end
  local more, why = socket:next("5 ms")
  like(more or why, "timeout")
end
local function order(request, ...)
  socket:send(request)
  gets(...)
end
for _, topic in ipairs{"a", "b", "c", "a"} do publish(topic) end
order({}, {error = "invalid"})
order("[", {error = "invalid"})
order({subscribe = "a b.."}, {error = "invalid", message = "'b..' is no pattern; nothing changed"})
order({subscribe = "a b b"}, {error = "already_exists"})
order({subscribe = "a b", after = 5}, {error = "out_of_range"},
      {message = "b: after is beyond the id of the newest event"})
order({subscribe = "c"}, {subscribed = "c", after = 4})
order({subscribe = "a b", after = 1}, {subscribed = "a", after = 1}, {subscribed = "b"}, {id = 2}, {id = 4})
order({subscribe = "a"}, {error = "already_exists"})
order({subscribe = "d", after = 3}, {error = "out_of_order"})
order({subscribe = "d", after = 4}, {subscribed = "d"})
order({subscribe = "e f g h i j k l m n o p q"},
      {error = "too_many_subscriptions", message = "'q' is over the limit of 16 patterns; nothing changed"})
order{unsubscribe = "a z", after = 1}
for _, topic in ipairs{"a", "c"} do publish(topic) end
gets{id = 6, topic = "c"}
publish("lost", 5000)
publish("d")
gets{id = 8}
publish("lost", 5000)
order{unsubscribe = "b c d"}
order({subscribe = "b"}, {after = 9})
order({subscribe = "lost", after = 8}, {subscribed = "lost"}, {error = "expired"})
publish("b")
gets{id = 10}
like(services.cluster.status(), {calls = 1, waiting = 1})
order{unsubscribe = "b"}
like(services.cluster.status(), {calls = 0, waiting = 0})
order({subscribe = "a"}, {after = 10})
socket:close()
sleep("1 ms")
like(services.cluster.status(), {calls = 0, waiting = 0})

-- Calls on the wire, without JSON or a session. Each request gets one answer.
local CALLS, ADDRESS = 13, "\0\5" -- of nodes/node.h and nodes/service/service.h
local wire = assert(connect(1, nil, CALLS))
local function ask(request, prefix) wire:send((prefix or "") .. protobuf.encode("seedbed.call.Request", request)) end
local function replies(...)
  for _, expected in ipairs{...} do like(protobuf.decode("seedbed.kv.Reply", wire:receive("20 ms")), expected) end
  like(wire:receive("1 ms"), nil)
end
local account = protobuf.encode("economics.Account", {name = "wire", balance = 1})
ask({id = 1, operation = "economics.deposit", body = account}, ADDRESS)
replies{id = 1, status = "OK", value = account, leader = 1}
ask{id = 2, operation = "economics.deposit", body = "\xff"}
replies{id = 2, status = "MISMATCH", value = "invalid: the request is malformed"}
for _, request in ipairs{{id = 3, verb = 2}, {id = 3, verb = 1, operation = "a"}, {id = 3, tenant = "a\0"},
                         {id = 3, key = ("k"):rep(64)}, {id = 3, operation = ("o"):rep(64)}} do
  ask(request)
  replies{id = 3, status = "INVALID"}
end
ask{id = 4, operation = "economics.deposit", session = 999, serial = 1}
replies{id = 4, status = "EXPIRED"}
ask{id = 5, operation = "events.store",
    body = protobuf.encode("events.Event", {id = 9, type = "a", data = {text = "1 2"}})}
replies{id = 5, status = "OK"}
like(services.events.get{id = 9}.data, "1 2")

-- Waits with one deadline end in order, and leave the others alone. They also end with their stream.
local after = services.cluster.position().after
for id, pattern in ipairs{"w.a", "w.b", "w", "w.c.d", "w.>", "w.c", "w.e"} do
  ask{id = id, operation = "cluster.watch", wait = duration(id <= 5 and "10 ms" or "1 h"),
      body = protobuf.encode("seedbed.call.Watch", {pattern = pattern, after = after})}
end
replies(table.unpack(tour.list(5, function(id) return {id = id, value = "timeout: the time to wait is over"} end)))
publish("w.c")
replies{id = 6, status = "OK"}
ask{id = 8, operation = "coordination.arrive", json = true, body = '{"name":"b","agent":"a","count":2}',
    wait = duration("1 h")}
wire:close()
sleep("5 ms")
like(services.cluster.status(), {calls = 0, waiting = 0})
like(services.coordination.arrive{name = "b", agent = "b", count = 2}.arrived, {"a", "b"})

-- Users
local function configure(users)
  fault{kind = "config", nodes = "n1", config = {gateway_users = users, gateway_secret = ("s"):rep(32),
    gateway_token_lifetime = "10 s", gateway_tenant_rate = 10, gateway_tenant_connections = 2}}
end
local USERS = "v:pw:viewer  o:pw:operator e:pw:experimenter a:pw:admin t:pw:admin:" .. ("t"):rep(63)
configure(USERS)
local function login(user) return {token = post("/login", {user = user, password = "pw"}, 200).token} end
post("/login", "[", 400)
like(post("/login", {user = "o", password = "pw"}, 200), {role = "operator", tenant = ""})
for rank, user in ipairs{"v", "o", "e", "a"} do
  local options = login(user)
  get("/metrics", 200, options)
  get("/api/cluster/describe", 200, options)
  for needed, case in ipairs{{"registry/lookup", "viewer"}, {"registry/leave", "operator"},
                             {"experiments/remove", "experimenter"}, {"cluster/export", "admin"}} do
    local failure = post("/api/" .. case[1], {}, rank >= needed and 404 or 403, options)
    assert(rank >= needed or failure.message == "this operation needs the role " .. case[2])
  end
end
local basic, viewer = {headers = {Authorization = "Basic djpwdw=="}}, login("v") -- v:pw
get(POSITION, 200, basic)
get("/ws", 401, basic)
get(POSITION .. "?token=" .. viewer.token, 401)
for _, token in ipairs{"a", "a.b", viewer.token .. "A", viewer.token:sub(1, -2) .. "!",
                       (viewer.token:gsub("%.[^.]([^.]*)$", ".!%1"))} do
  like(get(POSITION, 401, {token = token}).headers["www-authenticate"], "Bearer")
end
for i = 1, 12 do post("/login", {user = "e", password = "wrong"}, i <= 10 and 401 or 429) end
post("/login", {user = "nobody", password = ""}, 401)
post("/login", {user = "e", password = "pw"}, 429)
sleep("1 s")
login("e")

-- Each user has a memory for idempotency keys.
for _, user in ipairs{"o", "a"} do
  local options = login(user)
  for i = 1, 3 do
    options.headers = {["Idempotency-Key"] = "k" .. i}
    post("/api/economics/deposit", {name = user}, i < 3 and 200 or 429, options)
  end
end

-- A tenant has ten requests or KiB a second, and two connections.
local tenant = login("t")
local function admitted()
  local size = 0
  while size < 20 and http.get(1, POSITION, tenant).status == 200 do size = size + 1 end
  return size
end
like(admitted(), 9)
sleep("350 ms")
like(admitted(), 3)
sleep("2 s")
post("/api/experiments/create", {name = "x", nodes = {"a"}, hold = true, filter = {("x"):rep(3072)}}, 200, tenant)
socket = assert(websocket.connect(1, "/ws?token=" .. tenant.token))
like(admitted(), 5)
order({subscribe = "a"}, {error = "too_many_requests"})
sleep("1 s")
assert(websocket.connect(1, "/ws", tenant))
assert(select(2, websocket.connect(1, "/ws", tenant)):find("429.*too_many_connections"))
socket:close()
sleep("1 ms")
socket = assert(websocket.connect(1, "/ws", tenant))

-- A token ends with its user's tenant, and after its lifetime.
configure("v:pw:viewer t:pw:admin:other")
socket:send{subscribe = "a"}
assert(select(2, socket:next("1 s")) == "closed" and socket.code == 1008)
sleep("4.5 s")
get(POSITION, 200, viewer)
sleep("1.15 s")
get(POSITION, 401, viewer)
tour.skip_events()
tour.finish()
