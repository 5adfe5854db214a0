-- SPDX-License-Identifier: Apache-2.0
-- Sends a mix of requests to etcd without waiting for answers, and watches all keys at every node.
-- Revisions never fall, a watch gets each once and in order, and a lease lasts as long as promised.
local etcd, json = require "etcd", require "json"

local ALL, TTL = "AA==", 2 -- the first key, and the end of a range without an end; seconds
local newest, seen, changes = 1, {}, {}

-- Returns the answer, or nil.
local function call(method, request)
  local before, client = newest, etcd.client(choose(nodes))
  local good, answer, revision = pcall(client.call, client, method, request)
  if not good then return nil end
  assert(revision >= before,
         ("the revision falls from %d to %d in %s at n%d"):format(before, revision, method, client.node))
  newest = math.max(newest, revision)
  return answer
end

local function any_key() return "mix" .. math.random(3) end
local function try(node, method, request) return select(2, pcall(etcd.call, etcd.client(node), method, request)) end

local operations = {}
function operations.put() call("kv/put", {key = any_key(), value = ("%012d"):format(now())}) end
function operations.range() call("kv/range", {key = any_key()}) end
function operations.delete() call("kv/deleterange", {key = any_key()}) end
function operations.compact()
  try(nil, "kv/compaction", {revision = newest - choose{0, math.random(20)}, physical = chance("50%")})
end
function operations.defragment() try(nil, "maintenance/defragment", {}) end
function operations.transfer()
  local header = try(nil, "maintenance/status", {}).header
  if header then try(nil, "maintenance/transfer-leadership", {targetID = header.member_id}) end
end
function operations.lease()
  local renewed, id = now(), try(nil, "lease/grant", {TTL = TTL}).ID
  if not id or not call("kv/put", {key = any_key(), lease = id}) then return end
  for _ = 1, math.random(10) do
    sleep("500 ms")
    local sent, result = now(), try(nil, "lease/keepalive", {ID = id}).result
    if result and result.TTL then renewed = sent end
    assert(not result or result.TTL or now() > renewed + TTL * 9e8, "a lease ends early")
  end
end

local function receive_events(node, result)
  local batch, at = {}, " at n" .. node
  for _, event in ipairs(result.events or {}) do
    local revision = tonumber(event.kv.mod_revision)
    batch[revision] = (batch[revision] or "") .. json.encode(event)
  end
  for revision, events in pairs(batch) do
    assert(revision > seen[node], ("a watch goes back from revision %d to %d"):format(seen[node], revision) .. at)
    assert(revision == seen[node] + 1, ("a watch misses revision %d before %d"):format(seen[node] + 1, revision) .. at)
    changes[revision], seen[node] = changes[revision] or events, revision
    assert(changes[revision] == events, "two watches differ at revision " .. revision .. at)
  end
  if result.compact_revision then
    seen[node] = math.max(seen[node], result.compact_revision - 1)
  elseif not (result.events or result.created or result.canceled) then -- a report of progress
    assert(tonumber(result.header.revision) <= seen[node],
           ("a watch misses revision %d before a report of progress"):format(seen[node] + 1) .. at)
  end
  return not result.canceled
end

local function watch(node)
  local stream <close> = connect(node .. ":2379", "1 s")
  if not stream then return end
  local body = json.encode{create_request = {key = ALL, range_end = ALL, start_revision = seen[node] + 1,
                                             progress_notify = true}}
  stream:write(("POST /v3/watch HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s"):format(#body, body))
  for line in function() return stream:read("line", "10 s") end do
    if line:find('^{"result"') and not receive_events(node, json.decode(line).result) then return end
  end
end

for _, node in ipairs(config.watches and nodes or {}) do
  seen[node] = 1
  background(function()
    while true do watch(node) sleep("200 ms") end
  end)
end
local mix = {}
for name, operation in pairs(operations) do
  for _ = 1, config[name] do table.insert(mix, operation) end
end
while now() < duration(config.finish) do
  spawn(choose(mix))
  sleep(config.think)
end
eventually("30 s", function() assert(call("kv/put", {key = "last"}), "no node takes a write") end, "300 ms")
local last = newest
eventually("30 s", function()
  local states = {}
  for _, node in ipairs(nodes) do
    local answer = etcd.client(node):call("kv/range", {key = ALL, range_end = ALL})
    states[node] = answer.header.revision .. json.encode(answer.kvs)
    assert(states[node] == states[1], "the keys of two nodes differ")
    assert((seen[node] or last) >= last, "a watch stays behind")
  end
end, "300 ms")
