-- SPDX-License-Identifier: Apache-2.0
-- Speaks proto/broker.proto packet by packet, and runs cases on an empty broker.
local expect = require "expect"
local http = require "http"
local protobuf = require "protobuf"

local like = expect.like
local PACKET, CHANNEL = "seedbed.broker.Packet", 6
local wire = {leader = 1, clustered = #nodes > 1, durable = true}
local Connection = {}
local connections, producers, case, settings = {}, 0, nil, nil

-- The log must have got `times` lines that match: 1 by default, or "any".
function wire.logged(pattern, times)
  fact("logged", {case = case, pattern = pattern, times = times or 1})
end

-- PING and POSITION may come at any time, so they only change fields of `self`.
local function read_packets(self)
  for bytes in function() return self.stream:receive() end do
    local packet = protobuf.decode(PACKET, bytes)
    packet.wire_size = #bytes
    if packet.kind == "PING" then
      self.why, self.pings = packet.body, self.pings + 1
    elseif packet.kind == "POSITION" then
      self.positions[packet.topic], self.missed = packet, self.missed + packet.count
    else
      self.inbox:put(packet)
    end
  end
  self.inbox:put{kind = "closed"}
end

function wire.connect(node)
  local self = {stream = assert(connect(node or wire.leader, "1 s", CHANNEL)), inbox = mailbox(),
                positions = {}, missed = 0, pings = 0, sequence = 1, round = 0}
  connections[#connections + 1] = setmetatable(self, {__index = Connection})
  background(read_packets, self)
  return self
end

function Connection:send(kind, packet)
  packet = packet or {}
  packet.kind = kind
  self.stream:send(protobuf.encode(PACKET, packet))
  return self
end

-- Returns the next packet, which must have these fields.
function Connection:gets(kind, fields, limit)
  local packet = self.inbox:take(limit or "20 ms") or {kind = "missing"}
  like(packet.kind, kind, "the next packet")
  return fields and like(packet, fields, kind) or packet
end

function Connection:quiet(time)
  self:gets("missing", nil, time or "10 ms")
end

function Connection:dismissed(status, words, limit)
  self:gets("BYE", {status = status, body = expect.has(words)}, limit)
  self:gets("closed")
  wire.logged("^warning: closed connection")
end

-- The application has seen the messages up to the tag `seen`.
function Connection:leave(seen)
  self:send("BYE", {tag = seen}):gets("closed")
end

function wire.hello(fields)
  local self = wire.connect():send("HELLO", fields)
  self.welcome = self:gets("WELCOME")
  return self
end

function wire.producer(name)
  producers = producers + 1
  return wire.hello{producer = 1000 + producers, name = name}
end

-- `messages` is a list, or a text with one word for each message.
function wire.frames(messages)
  local frames = {}
  if type(messages) == "string" then
    for word in messages:gmatch("%S+") do frames[#frames + 1] = ("<s4"):pack(word) end
  else
    for i, message in ipairs(messages) do frames[i] = ("<s4"):pack(message) end
  end
  return table.concat(frames), #frames
end

-- Publishes a batch, and does not wait for its outcome.
function Connection:offer(topic, messages, packet)
  packet = packet or {}
  packet.topic, packet.round, packet.sequence = topic, self.round, packet.sequence or self.sequence
  packet.body, packet.count = wire.frames(messages)
  self.sequence, self.last = packet.sequence + packet.count, packet
  return self:send("PUBLISH", packet)
end

function Connection:publish(topic, messages, packet)
  self:offer(topic, messages, packet)
  return self:gets("CONFIRM", {status = "OK", topic = topic, sequence = self.last.sequence, count = self.last.count})
end

function Connection:refused(status, words)
  self.round = self.round + 1
  return self:gets("CONFIRM", {status = status, body = expect.has(words)})
end

function Connection:subscribe(patterns, packet)
  packet = packet or {}
  packet.body, packet.count = patterns, packet.count or 100
  self.existed = self:send("SUBSCRIBE", packet):gets("SUBSCRIBED").count
  return self
end

function wire.consumer(patterns, packet)
  return wire.hello():subscribe(patterns, packet)
end

-- These messages must come next, in any number of packets. Returns the last packet.
function Connection:receives(messages, fields, limit)
  local wanted, body, packet = wire.frames(messages), "", nil
  while #body < #wanted do
    packet = self:gets("DELIVER", fields, limit)
    body = body .. packet.body
  end
  like(body, wanted, "the body")
  return packet
end

function Connection:settle(action, tag, count, held, delay)
  self:send("SETTLE", {action = action, tag = tag, count = count or 1, delay = delay and duration(delay)})
  self:gets("SETTLED", {action = action, tag = tag, count = held or count or 1})
end

-- Sends DELETE, PURGE or DROP.
function Connection:order(kind, topic, name, status, words)
  self:send(kind, {topic = topic, name = name})
  self:gets("DELETED", {status = status or "OK", body = words and expect.has(words)}, "100 ms")
end

-- Returns the rows of all pages, and the number of pages.
function wire.list(pattern)
  local self, rows, pages, row = wire.hello(), {}, 0, {}
  repeat
    local before = #rows
    row = self:send("LIST", {topic = pattern, body = row.topic, name = row.name}):gets("LISTED")
    while not row.last do
      rows[#rows + 1], row = row, self:gets("LISTED")
    end
    pages = pages + 1
    assert(#rows - before <= 256, "a page is too long")
  until row.topic == ""
  self:leave()
  return rows, pages
end

-- Returns a table of the metrics, by their names without "seedbed_broker_". Its
-- function `of` selects a scope, as in of("topic", 'topic="a"').
function wire.metrics(node)
  local page = like(http.get(node or wire.leader, "/metrics"), {status = 200}).body
  local function scope(prefix, labels)
    return setmetatable({}, {__index = function(_, name)
      local _, at = page:find("\nseedbed_broker_" .. prefix .. name .. labels .. " ", 1, true)
      return at and tonumber(page:match("%S+", at)) or false
    end})
  end
  local all = scope("", "")
  all.page, all.of = page, function(kind, labels) return scope(kind .. "_", "{" .. labels .. "}") end
  return all
end

function wire.topic(name, node)
  return wire.metrics(node).of("topic", 'topic="' .. name .. '"')
end

-- Waits until a node other than `except` serves.
function wire.find_leader(except)
  eventually("3 s", function()
    wire.leader = wire.leader % #nodes + 1
    assert(wire.leader ~= except)
    wire.hello():leave()
  end, wire.clustered and "40 ms" or "2 ms")
end

function wire.restart(kind)
  fault{kind = kind or "crash", nodes = "all", duration = "1 ms"}
  sleep(kind == "stop" and "10 ms" or "2 ms")
  wire.find_leader()
  wire.logged("^warning: ignored the last", (kind or "crash") == "crash" and "any" or 0)
end

-- Replaces the settings of the case.
function wire.configure(keys)
  local old = settings
  keys.durable = keys.durable or (wire.durable and "yes" or "no")
  settings = fault{kind = "config", nodes = "all", config = keys}
  if old then old:heal() end
end

-- Runs `f` with a new producer. Deleting its topics must then free all memory.
function wire.case(name, keys, f)
  case = name
  wire.configure(keys)
  f(wire.producer())
  wire.logged(".", 0)
  for _, connection in ipairs(connections) do connection.stream:close() end
  connections = {}
  local operator, topics = wire.hello(), 0
  for _, row in ipairs((wire.list())) do
    if row.name == "" then
      operator:send("DROP", {topic = row.topic})
      topics = topics + 1
    end
  end
  for _ = 1, topics do operator:gets("DELETED", {status = "OK"}, "200 ms") end
  operator:leave()
  wire.logged("^warning: topic .* deleted it", topics)
  like(wire.metrics(), {topics = 0, clients = 0, memory_bytes = 0, cache_bytes = 0, dead_letters = 0, healthy = 1})
  count("cases")
end

return wire
