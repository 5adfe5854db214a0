-- SPDX-License-Identifier: Apache-2.0
-- Datagrams and streams for scripts. docs/scripts.md is their manual.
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

-- Datagrams --------------------------------------------------------------------

local inboxes = {}

local function inbox_of(channel)
  inboxes[channel] = inboxes[channel] or
                       {first = 1, last = 0, size = 0, waiting = core.queue()}
  return inboxes[channel]
end

function core.handlers.datagram(_, peer, channel, bytes)
  local inbox, message = inbox_of(channel), decode(bytes, channel)
  if message ~= nil and not core.wake_first(inbox.waiting, message, peer) and
    inbox.size < INBOX_MAX then
    inbox.last = inbox.last + 1
    inbox[inbox.last] = {message, peer, #bytes + OVERHEAD}
    inbox.size = inbox.size + #bytes + OVERHEAD
  end
end

function send(to, message, channel)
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

function receive(limit, channel)
  local inbox = inbox_of(channel or core.CHANNEL)
  local oldest = inbox[inbox.first]
  if not oldest then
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

local streams, listeners = {}, {} -- by link, by channel
local numbers = core.incarnation << 16 -- a restarted node uses new ones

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
    stream.state = state
    if state == "closed" then
      core.close(stream.link)
    end
    notify(stream)
  end
end

function Stream:close()
  finish(self, "closed")
end

Stream.__close = Stream.close

local function serve(listener, accepted)
  local stream <close> = accepted
  listener(stream)
end

function core.handlers.link(link, peer, channel, state, accepted)
  local stream = streams[link]
  if state ~= "open" then
    return stream and finish(stream, state)
  elseif accepted and listeners[channel] then
    if stream then
      finish(stream, "reset")
    end
    core.start(true, serve, listeners[channel],
               new_stream(link, peer, channel, state))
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
  listeners[channel or core.CHANNEL] = listener
end

function connect(peer, limit, channel)
  channel = channel or core.CHANNEL
  limit = limit and core.duration(limit)
  numbers = numbers + 1
  local link = core.open(peer, channel, numbers)
  local stream = new_stream(link, peer, channel, "opening")
  -- This closes the stream after a time-out, and if the task is cancelled.
  local _ <close> = setmetatable({}, {__close = function()
    return stream.state == "opening" and stream:close()
  end})
  core.wait_in(stream.waiting, limit)
  if stream.state == "opening" then
    return nil, "timeout"
  elseif stream.state ~= "open" then
    return nil, stream.state
  end
  return stream
end

function Stream:write(bytes)
  if self.state ~= "open" then
    return nil, self.state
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
