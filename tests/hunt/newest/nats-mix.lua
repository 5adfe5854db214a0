-- SPDX-License-Identifier: Apache-2.0
-- Sends a mix of requests to a stream of NATS JetStream. A sequence number always has the same message,
-- and in the end each replica has exactly the messages that nothing has removed.
local json = require "json"
local nats = require "nats"
local request, api, must = nats.request, nats.api, nats.must

local sent, log, newest, last_of = {}, {}, 0, {} -- messages by their id, and by their sequence number
local may_go, gone, delivered, done, increments = {}, {}, {}, {}, 0 -- by sequence number

-- Notes that the stream has stored this message, and so its whole batch.
local function stored(seq, message)
  for i, other in ipairs(message.batch or {message}) do
    local at = seq + i - (message.place or 1)
    assert((log[at] or other) == other, "two messages have the sequence number " .. at)
    if not log[at] then print("stored", at, other.key, json.encode(other[3])) end
    log[at], newest, last_of[other.key] = other, math.max(newest, at), math.max(last_of[other.key] or 0, at)
  end
end

local function new_message(headers)
  local id, key = #sent + 1, "log." .. math.random(6)
  headers["Msg-Id"] = id
  sent[id] = {key, ("%06d"):format(id) .. ("x"):rep(math.random(config.size)), headers, key = key}
  return sent[id]
end

local function publish(...)
  local before, answer = newest, request(...)
  if answer.error then return end
  assert(answer.duplicate or answer.seq > before,
         ("the sequence number falls from %d to %d"):format(before, answer.seq))
  stored(answer.seq, (select(-1, ...)))
  count("published")
  return true
end

-- Asks to remove the messages from `first` to `last`; with a `key`, only those of this subject.
local function remove(first, last, key, name, body)
  for seq = first, last do may_go[seq] = may_go[seq] or not (key and log[seq] and log[seq].key ~= key) end
  local answer = api(name, body)
  print(name, json.encode(body), json.encode(answer.error or "ok"))
  for seq = first, answer.success and last or 0 do
    gone[seq] = gone[seq] or not key or log[seq] and log[seq].key == key
  end
end

local stream = {name = "log", subjects = {"log.*"}, num_replicas = math.min(#nodes, config.replicas),
                retention = config.retention, compression = config.compression, max_msgs = config.max_msgs,
                max_bytes = config.max_bytes, max_msgs_per_subject = config.history,
                allow_atomic = true, allow_rollup_hdrs = true, duplicate_window = duration("600 s")}
local operations = {}
function operations.publish()
  local message = new_message{}
  for _ = 1, 3 do
    if publish(message) and chance("80%") then return end
    sleep("0..2 s")
  end
end
function operations.update()
  local message = new_message{}
  message[3]["Expected-Last-Subject-Sequence"] = last_of[message.key] or 0
  publish(message)
end
function operations.rollup() publish(new_message{Rollup = "sub"}) end
function operations.batch()
  local batch, id = {}, #sent
  for i = 1, math.random(2, 5) do
    batch[i] = new_message{["Batch-Id"] = id, ["Batch-Sequence"] = i}
    batch[i].batch, batch[i].place = batch, i
  end
  batch[#batch][3]["Batch-Commit"] = 1
  publish(table.unpack(batch))
end
function operations.delete()
  local seq = math.max(1, newest - math.random(0, 20))
  remove(seq, seq, nil, "STREAM.MSG.DELETE.log", {seq = seq, no_erase = chance("70%")})
end
function operations.purge()
  local last, key = newest - math.random(0, 20), chance("50%") and "log." .. math.random(6) or nil
  if last > 0 then remove(1, last, key, "STREAM.PURGE.log", {seq = last + 1, filter = key}) end
end
function operations.increment()
  local before, answer = increments, request{"counter", "", {Incr = 1}}
  if answer.error then return end
  assert(answer.seq > before and tonumber(answer.val) == answer.seq,
         ("a counter is %s at increment %d, after %d"):format(answer.val, answer.seq, before))
  increments = math.max(increments, answer.seq)
  return true
end
function operations.consume()
  local begun, body, reply = now(), api("CONSUMER.MSG.NEXT.log.reader", {batch = 1, no_wait = true})
  if body.error then return end
  local seq = tonumber(reply:match("reader%.%d+%.(%d+)"))
  stored(seq, sent[tonumber(body.data:sub(1, 6))])
  assert(begun <= (done[seq] or begun), "a message comes again after its confirmed acknowledgement: " .. seq)
  if now() < duration(config.finish) and chance("10%") then return end
  delivered[seq], may_go[seq] = true, may_go[seq] or config.retention ~= "limits"
  done[seq] = done[seq] or not request{reply, "+ACK"}.error and now() or nil
  print("consumed", seq, done[seq] and "confirmed")
  return true
end
function operations.step_down()
  api(choose{"STREAM.LEADER.STEPDOWN.log", "STREAM.LEADER.STEPDOWN.counter", "CONSUMER.LEADER.STEPDOWN.log.reader"})
end
function operations.scale()
  stream.num_replicas = math.random(#nodes)
  print("scale", stream.num_replicas, json.encode(api("STREAM.UPDATE.log", stream).error or "ok"))
end

-- Returns true if a limit or a rollup may have removed this message.
local function displaced(seq, last)
  local bytes, same = 0, 0
  for later = seq, last do
    local other = log[later]
    bytes = bytes + 200 + (other and #other[2] or config.size)
    if later > seq and (not other or other.key == log[seq].key) then
      same = same + 1
      if same == config.history or config.rollup > 0 and (not other or other[3].Rollup) then return true end
    end
  end
  if config.history > 0 then return false end -- Six subjects then stay below the other limits.
  return config.max_msgs > 0 and last - seq >= config.max_msgs or config.max_bytes > 0 and bytes > config.max_bytes
end

-- Returns true if the limit for each subject has certainly removed this message.
local function replaced(seq)
  local same = 0
  for later = seq + 1, newest do
    local counts = log[later] and (config.history == 1 or not may_go[later])
    if counts and log[later].key == log[seq].key then same = same + 1 end
  end
  return config.history > 0 and same >= config.history
end

-- Makes the node the leader, and returns its messages and its last sequence number.
local function read(node)
  local info, found = must(api("STREAM.INFO.log")), {}
  if node and info.cluster.leader ~= node then
    api("STREAM.LEADER.STEPDOWN.log", {placement = {preferred = node}})
    error(node .. " does not become the leader", 0)
  end
  local answer = {message = {seq = 0}}
  while true do
    answer = api("STREAM.MSG.GET.log", {seq = answer.message.seq + 1, next_by_subj = "log.*"})
    if answer.error and answer.error.err_code == 10037 then break end
    local data = require("seedbed.bytes").from_base64(must(answer).message.data)
    found[answer.message.seq] = assert(sent[tonumber(data:sub(1, 6))], "a message was never sent")
  end
  local state = must(api("STREAM.INFO.log")).state
  assert(state.last_seq == info.state.last_seq and state.messages == info.state.messages, "a late request has come")
  return found, state
end

print(json.encode(stream))
eventually("120 s", function()
  must(api("STREAM.CREATE.log", stream))
  local reader = {durable_name = "reader", ack_policy = "explicit", ack_wait = duration("3 s")}
  must(api("CONSUMER.CREATE.log.reader", {stream_name = "log", config = reader}))
  if config.increment == 0 then return end
  must(api("STREAM.CREATE.counter", {name = "counter", num_replicas = stream.num_replicas, allow_msg_counter = true,
                                     max_msgs_per_subject = 1}))
end, "300 ms")
local mix = {}
for name, operation in pairs(operations) do
  for _ = 1, config[name] do table.insert(mix, operation) end
end
while now() < duration(config.finish) do
  spawn(choose(mix))
  sleep(config.think)
end
sleep("15 s")
eventually("60 s", function() must(request(new_message{})) end, "1 s")
eventually("60 s", function()
  assert(config.increment == 0 or operations.increment(), "the counter does not work")
end, "1 s")
local names, found, state = {false}, nil, nil
if #nodes > 1 then eventually("60 s", function()
  local cluster = must(api("STREAM.INFO.log")).cluster
  assert(not cluster.desired, "the stream does not finish scaling")
  names = {cluster.leader}
  for _, replica in ipairs(cluster.replicas or {}) do table.insert(names, replica.name) end
end, "1 s") end

-- Returns the sequence numbers of the node's messages, as text.
local function check(node)
  found, state = eventually("30 s", function() return read(node) end, "500 ms")
  local at, places, list = " at " .. (node or "n1"), {}, {}
  for seq, message in pairs(found) do
    stored(seq, message)
    assert(not places[message], "a message is stored twice: " .. seq .. at)
    assert(not gone[seq], "a removed message is back: " .. seq .. at)
    assert(not replaced(seq), "a replaced message is back: " .. seq .. at)
    places[message], list[#list + 1] = seq, seq
  end
  print("messages" .. at, state.messages, state.last_seq, table.concat(list, " "))
  assert(state.last_seq >= newest, ("the stream ends at %d, before %d"):format(state.last_seq, newest) .. at)
  for seq, message in pairs(log) do
    assert(found[seq] or may_go[seq] or displaced(seq, state.last_seq), "a message is lost: " .. seq .. at)
    for between = (message[3]["Expected-Last-Subject-Sequence"] or seq) + 1, seq - 1 do
      assert(not (found[between] and log[between].key == message.key), "an update ignores a newer message: " .. seq)
    end
  end
  assert(#list == state.messages, "the stream counts its messages wrongly" .. at)
  return table.concat(list, " ")
end

local function alike()
  local first = check(names[1])
  for i = 2, #names do
    if check(names[i]) ~= first then return false end
  end
  return true
end
assert(alike() or alike(), "two replicas have different messages") -- A late purge can come between two reads.
eventually("60 s", function()
  while operations.consume() do end
  for seq in pairs(found) do -- A late request can remove a message after the last read.
    assert(delivered[seq] or (may_go[seq] or displaced(seq, newest)) and not read()[seq],
           "the consumer misses a message: " .. seq)
  end
end, "1 s")
