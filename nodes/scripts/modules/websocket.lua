-- SPDX-License-Identifier: Apache-2.0
-- A client for WebSocket (RFC 6455). docs/simulate/scripts.md is its manual.
local core = require "seedbed.core"
local http = require "http"
local json = require "json"

local TEXT, CLOSE, PING, PONG = 1, 8, 9, 10
-- The example of the RFC, because scripts have no SHA-1.
local KEY, ACCEPT = "dGhlIHNhbXBsZSBub25jZQ==", "s3pPLMBiTxaQ9kYGzzhZRbK+xOo="

local websocket = {}
local Socket = {__name = "websocket"}
Socket.__index = Socket

local function write_frame(stream, opcode, bytes)
  local size, mask = #bytes, math.random(0, 0xffffffff)
  local pieces = {string.char(0x80 | opcode),
                  size < 126 and string.char(0x80 | size) or
                    size < 65536 and string.pack(">BI2", 0xfe, size) or
                    string.pack(">BI8", 0xff, size),
                  string.pack("I4", mask)}
  bytes = bytes .. "\0\0\0"
  for at = 1, size, 4 do
    pieces[#pieces + 1] =
      string.pack("I4", string.unpack("I4", bytes, at) ~ mask):sub(1, size - at + 1)
  end
  return stream:write(table.concat(pieces))
end

-- Returns the first byte and the content, or nil at the end of the stream.
local function read_frame(stream)
  local first, size = (stream:read(2) or ""):byte(1, 2)
  if size and size >= 126 then
    local digits = stream:read(size == 126 and 2 or 8)
    size = digits and string.unpack(">I" .. #digits, digits)
  end
  local bytes = size and stream:read(size)
  return bytes and first, bytes
end

-- Runs in the background, so that pings are answered while the script sleeps.
local function read_all(socket)
  local pieces = {}
  for first, bytes in read_frame, socket.stream do
    local opcode = first & 0x0f
    if opcode == CLOSE then
      socket.code = #bytes >= 2 and string.unpack(">I2", bytes) or nil
      break
    elseif opcode == PING then
      write_frame(socket.stream, PONG, bytes)
    elseif opcode ~= PONG then
      pieces[#pieces + 1] = bytes
      if first & 0x80 ~= 0 then
        socket.last = socket.last + 1
        socket.inbox[socket.last], pieces = table.concat(pieces), {}
        core.wake_first(socket.waiting, true)
      end
    end
  end
  socket:close()
  socket.ended = true
  while core.wake_first(socket.waiting, true) do end
end

function websocket.connect(node, path, options)
  options = options or {}
  local headers = {connection = "Upgrade", upgrade = "websocket",
                   ["sec-websocket-key"] = KEY, ["sec-websocket-version"] = 13}
  for name, value in pairs(options.headers or {}) do
    headers[name:lower()] = value
  end
  local answer = http.get(node, path, {headers = headers, token = options.token,
                                       limit = options.limit})
  if answer.status ~= 101 or answer.headers["sec-websocket-accept"] ~= ACCEPT then
    return nil, ("status %d: %s"):format(answer.status, answer.body)
  end
  local socket = setmetatable({stream = answer.stream, inbox = {}, first = 1,
                               last = 0, waiting = core.queue()}, Socket)
  background(read_all, socket)
  return socket
end

function Socket:send(message)
  return write_frame(self.stream, TEXT,
                     type(message) == "table" and json.encode(message) or message)
end

function Socket:receive(limit)
  local deadline = limit and now() + duration(limit)
  while self.first > self.last do
    if self.ended then
      return nil, "closed"
    elseif not core.wait_in(self.waiting, deadline and deadline - now()) then
      return nil, "timeout"
    end
  end
  local text = self.inbox[self.first]
  self.inbox[self.first], self.first = nil, self.first + 1
  return text
end

function Socket:next(limit)
  local text, why = self:receive(limit)
  return text and json.decode(text), why
end

function Socket:close()
  write_frame(self.stream, CLOSE, string.pack(">I2", 1000))
  self.stream:close()
end

Socket.__close = Socket.close

return websocket
