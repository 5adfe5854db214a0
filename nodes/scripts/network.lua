-- SPDX-License-Identifier: Apache-2.0
-- Datagrams and streams for scripts. docs/simulate/scripts.md is their manual.
local core = require "seedbed.core"
local json = require "json"

local INBOX_MAX = 16 << 20 -- bytes of unread datagrams on one channel
local OVERHEAD = 128 -- bytes that a datagram counts more than its size

-- Messages on the channel of scripts are JSON; on all others they are bytes.
local function encode(message, channel)
  if channel == core.CHANNEL and message ~= nil then
    return json.encode(message)
  elseif type(message) ~= "string" then
    error(("found %s, expected %s"):format(
      tostring(message), channel == core.CHANNEL and "a message" or
        "a string on this channel"), 0)
  end
  return message
end

-- Returns nil if the message is damaged.
local function decode(bytes, channel)
  if channel ~= core.CHANNEL then
    return bytes
  end
  local good, message = pcall(json.decode, bytes)
  if good then
    return message
  end
end

-- Ports; nodes/ports.h has their rules ------------------------------------------

local FIRST_SOURCE, SOURCES = 49152, 16384 -- the ports of streams that we open

local last_node, last_host = 0, 0 -- clients follow the nodes
local named = {} -- the groups
for _, group in ipairs(core.groups) do
  last_host = group.first + group.count - 1
  last_node = group.clients and last_node or last_host
  named[group.name or ""] = group
end

local function is_address(text)
  return type(text) == "string" and text:find(":", 1, true) ~= nil
end

local function check_port(digits, text, example)
  local port = digits and math.tointeger(tonumber(digits))
  if not port or port < 1 or port > 65535 then
    error(('found "%s", expected %s'):format(text, example), 0)
  elseif core.host.live then
    error("ports work only in a simulation, not against live nodes", 0)
  end
  return port
end

-- Returns a random member of the group "db", the member "db-2", or nil.
local function member(name)
  local base, number = name:match("^(.+)%-([1-9]%d*)$")
  local group = named[name] or named[base]
  if group then
    number = named[name] and math.random(group.count) or tonumber(number)
    return number <= group.count and group.first + number - 1 or nil
  end
end

-- Returns the host and the port of "n1:80", "c4:80", "1:80", "db:80" or "10.0.0.1:80".
-- The third result is true for an address in 10.0.0.0/16 with which no host begins.
local function parse_address(text)
  local high, low, digits = text:match("^10%.0%.(%d%d?%d?)%.(%d%d?%d?):(%d+)$")
  local is_ip = high and tonumber(high) < 256 and tonumber(low) < 256
  if not high then
    high, low, digits = 0, text:match("^[nc]?(%d+):(%d+)$")
  end
  if not low then
    low = member(text:match("^(.+):") or text)
    digits = low and text:match(":(%d+)$")
  end
  local port = check_port(digits, text, 'an address such as "n1:6379"')
  local host = tonumber(high) * 256 + tonumber(low)
  return host, port, is_ip and last_host > 0 and host > last_host
end

local function parse_port(text)
  return check_port(text:match("^:(%d+)$"), text, 'a port such as ":8080"')
end

-- Returns the key of a channel, or of a port such as ":8080", in a table.
local function key_of(channel)
  return is_address(channel) and ":" .. parse_port(channel) or channel or core.CHANNEL
end

-- Datagrams --------------------------------------------------------------------

local inboxes = {}
local on_claim

local function inbox_of(channel)
  inboxes[channel] = inboxes[channel] or
                       {first = 1, last = 0, size = 0, waiting = core.queue()}
  return inboxes[channel]
end

function core.handlers.datagram(_, peer, channel, bytes)
  if channel == core.ETHERNET then
    peer, channel, bytes = require("seedbed.floating").on_frame(peer, bytes, on_claim)
    if not peer then
      return
    end
  elseif channel == core.UDP and #bytes >= 4 then
    local source, port = string.unpack(">I2I2", bytes)
    local name = (peer > last_node and "c" or "n") .. peer
    peer, channel, bytes = name .. ":" .. source, ":" .. port, bytes:sub(5)
  end
  local inbox, message = inbox_of(channel), decode(bytes, channel)
  if message ~= nil and not core.wake_first(inbox.waiting, message, peer) and
    inbox.size < INBOX_MAX then
    inbox.last = inbox.last + 1
    inbox[inbox.last] = {message, peer, #bytes + OVERHEAD}
    inbox.size = inbox.size + #bytes + OVERHEAD
  end
end

local function send_udp(address, message, own)
  local peer, port, floats = parse_address(address)
  local source = own and parse_port(tostring(own)) or port
  if floats then
    return require("seedbed.floating").send(peer, port, source, encode(message, core.UDP))
  end
  core.datagram(peer, core.UDP,
                string.pack(">I2I2", source, port) .. encode(message, core.UDP))
end

function send(to, message, channel)
  if is_address(type(to) == "table" and to[1] or to) then
    for _, address in ipairs(type(to) == "table" and to or {to}) do
      send_udp(tostring(address), message, channel)
    end
    return
  end
  channel = channel or core.CHANNEL
  local bytes = encode(message, channel)
  if type(to) ~= "table" then
    core.datagram(to, channel, bytes)
    return
  end
  for _, peer in ipairs(to) do
    core.datagram(peer, channel, bytes)
  end
end

-- A client that only ever waits in vain was not served.
local first_wait = core.self > last_node

local function after_first_wait(message, ...)
  if message == nil then
    core.probe("script", "", 0, core.UNANSWERED)
  end
  return message, ...
end

-- Nor was a client whose requests are all refused. `refusal` is nil for a success.
-- For each coroutine that load{} adds to core.refused, that tells of its last answer.
local answered = {}
core.refused = {}

function core.answered(refusal, is_result)
  local value, task = refusal and 0 or 1, coroutine.running()
  if core.refused[task] ~= nil then
    core.refused[task] = refusal ~= nil and not is_result
  end
  if core.self > last_node and not answered[1] and not answered[value] then
    answered[value] = true
    core.probe("script", refusal or "", value, core.ANSWER)
  end
end

function receive(limit, channel)
  local inbox = inbox_of(key_of(channel))
  local oldest = inbox[inbox.first]
  if not oldest and first_wait then
    first_wait = false
    return after_first_wait(core.wait_in(inbox.waiting, limit))
  elseif not oldest then
    return core.wait_in(inbox.waiting, limit)
  end
  inbox[inbox.first] = nil
  inbox.first = inbox.first + 1
  inbox.size = inbox.size - oldest[3]
  return oldest[1], oldest[2]
end

-- Streams ----------------------------------------------------------------------

-- The unread bytes of a stream are `buffer` from the position `at` on, and then
-- `pieces`. `unread` is their number.
local Stream = {__name = "stream"}
Stream.__index = Stream

local streams, listeners = {}, {} -- by link; by channel or port
local numbers = core.incarnation << 16 -- a restarted node uses new ones
local sources = {} -- the latest link of each port from which we open streams

local function new_stream(link, peer, channel, state)
  streams[link] = setmetatable({
    link = link, peer = peer, channel = channel, state = state, buffer = "",
    at = 1, pieces = {}, unread = 0, waiting = core.queue(),
  }, Stream)
  return streams[link]
end

local function notify(stream)
  while core.wake_first(stream.waiting, true) do end
end

local function finish(stream, state)
  if streams[stream.link] == stream then
    streams[stream.link] = nil
    stream.state, stream.half_open = state, nil
    if state == "closed" then
      core.close(stream.link)
    end
    notify(stream)
  end
end

-- Resets the streams to a floating address that has moved to `node`.
function on_claim(address, node)
  local stale = {}
  for link, stream in pairs(streams) do
    if stream.floating == address and stream.peer ~= node then
      stale[#stale + 1] = link
    end
  end
  table.sort(stale)
  for _, link in ipairs(stale) do
    core.close(link)
    finish(streams[link], streams[link].state == "opening" and "moved" or "reset")
  end
end

function Stream:close()
  finish(self, "closed")
end

Stream.__close = Stream.close

function Stream:shutdown()
  if self.channel ~= core.TCP then
    error("only a stream with a port can close one direction", 0)
  elseif streams[self.link] == self then
    core.shutdown(self.link)
    self.shut = true
  end
end

local function serve(listener, accepted)
  local stream <close> = accepted
  listener(stream)
end

function core.handlers.link(link, peer, channel, state, accepted)
  local stream = streams[link]
  local is_tcp = channel == core.TCP
  local listener = listeners[is_tcp and ":" .. (link & 0xffff) or channel]
  if stream and is_tcp and state == "closed" then
    stream.state, stream.half_open = state, true
    notify(stream)
  elseif state ~= "open" then
    local refused = stream and is_tcp and stream.state == "opening" and state == "reset"
    return stream and finish(stream, refused and "refused" or state)
  elseif accepted and listener then
    if stream then
      finish(stream, "reset")
    end
    if is_tcp then
      core.accept(link)
    end
    core.start(true, serve, listener, new_stream(link, peer, channel, state))
  elseif accepted then
    core.close(link)
  elseif stream then
    stream.state = state
    notify(stream)
  end
end

function core.handlers.bytes(link, _, _, bytes)
  local stream = streams[link]
  if stream then
    stream.pieces[#stream.pieces + 1] = bytes
    stream.unread = stream.unread + #bytes
    notify(stream)
  end
end

function listen(listener, channel)
  if type(listener) ~= "function" then
    error(("found %s, expected a function"):format(tostring(listener)), 0)
  end
  listeners[key_of(channel)] = listener
end

-- Returns nil if no node answers for a floating address within the limit.
local function open_port(address, limit)
  local peer, port, floats = parse_address(address)
  local floating, addresses = floats and peer or nil, nil
  if floats then
    peer, addresses = require("seedbed.floating").resolve(peer, limit)
    if not peer then
      return nil
    end
  end
  for _ = 1, SOURCES do
    numbers = numbers + 1
    local source = FIRST_SOURCE + (numbers + core.incarnation * 1009) % SOURCES
    if not (sources[source] and streams[sources[source]]) then
      sources[source] = core.open_port(peer, port, source, addresses)
      local stream = new_stream(sources[source], peer, core.TCP, "opening")
      stream.floating = floating
      return stream
    end
  end
  error(("%d streams to ports are open; close them"):format(SOURCES), 0)
end

local function open_channel(peer, channel)
  numbers = numbers + 1
  return new_stream(core.open(peer, channel, numbers), peer, channel, "opening")
end

function connect(peer, limit, channel)
  limit = limit and core.duration(limit)
  local began = core.now()
  local stream = not is_address(peer) and open_channel(peer, channel or core.CHANNEL) or
                   open_port(peer, limit)
  if not stream then
    return nil, "timeout"
  end
  -- This closes the stream after a time-out, and if the task is cancelled.
  local _ <close> = setmetatable({}, {__close = function()
    return stream.state == "opening" and stream:close()
  end})
  core.wait_in(stream.waiting, limit and limit - (core.now() - began))
  if stream.state == "opening" then
    return nil, "timeout"
  elseif stream.state == "moved" then
    return connect(peer, limit and math.max(limit - (core.now() - began), 0))
  elseif stream.state ~= "open" then
    return nil, stream.state
  end
  return stream
end

function Stream:write(bytes)
  if self.shut or self.state ~= "open" and not self.half_open then
    return nil, self.shut and "closed" or self.state
  end
  core.put(self.link, bytes)
  return true
end

function Stream:send(message)
  return self:write(string.pack(">s4", encode(message, self.channel)))
end

-- Returns the buffer, with at least `size` unread bytes if so many have come.
local function joined(stream, size)
  if #stream.buffer - stream.at + 1 < size and #stream.pieces > 0 then
    stream.buffer = stream.buffer:sub(stream.at) .. table.concat(stream.pieces)
    stream.at, stream.pieces = 1, {}
  end
  return stream.buffer
end

-- Waits until measure(stream) returns a size, and so many bytes are there.
local function take(stream, limit, measure)
  local deadline = limit and core.now() + core.duration(limit)
  local size = measure(stream)
  while not size or size > stream.unread do
    if stream.state ~= "open" then
      return nil, stream.state
    elseif not core.wait_in(stream.waiting,
                            deadline and deadline - core.now()) then
      return nil, "timeout"
    end
    size = measure(stream)
  end
  local bytes = joined(stream, size):sub(stream.at, stream.at + size - 1)
  stream.at, stream.unread = stream.at + size, stream.unread - size
  return bytes
end

local function measure_any(stream)
  return math.max(stream.unread, 1)
end

local function measure_line(stream)
  local found = stream.buffer:find("\n", stream.at, true) or
                  joined(stream, stream.unread):find("\n", stream.at, true)
  return found and found - stream.at + 1
end

local function measure_message(stream)
  return stream.unread >= 4 and
           4 + string.unpack(">I4", joined(stream, 4), stream.at)
end

function Stream:read(size, limit)
  if size == "line" then
    local line, why = take(self, limit, measure_line)
    return line and line:sub(1, line:byte(-2) == 13 and -3 or -2), why
  elseif size ~= nil and (math.type(size) ~= "integer" or size < 0) then
    error(('found %s, expected a number of bytes, "line" or nil'):format(
      tostring(size)), 0)
  end
  return take(self, limit, size and function() return size end or measure_any)
end

-- Like read. parse(text, at) returns how many bytes from `at` on it has used, or nil.
function core.read_parsed(stream, limit, parse)
  return take(stream, limit, function()
    return parse(joined(stream, stream.unread), stream.at)
  end)
end

function Stream:receive(limit)
  local bytes, why = take(self, limit, measure_message)
  if not bytes then
    return nil, why
  end
  local message = decode(bytes:sub(5), self.channel)
  return message, message == nil and "damaged" or nil
end

-- Live nodes -------------------------------------------------------------------

me.live = core.host.live or false
if me.live then
  for _, name in ipairs{"fault", "listen", "receive", "send"} do
    _G[name] = function()
      error(name .. " works only in a simulation, not against live nodes; " ..
              "skip it if me.live is true", 0)
    end
  end
end
