-- SPDX-License-Identifier: Apache-2.0
-- A client for RESP 2, the protocol of Redis. docs/simulate/scripts.md is its manual.
local core = require "seedbed.core"
local json = require "json"

local resp = {}
local Client = {__name = "resp"}
Client.__index = Client

local CAS = [[
local found = redis.call("GET", KEYS[1])
if found ~= (ARGV[2] or false) then return {0, found} end
redis.call("SET", KEYS[1], ARGV[1])
return {1}]]

function resp.encode(command)
  local pieces = {"*" .. #command .. "\r\n"}
  for i = 1, #command do
    local word = command[i]
    if type(word) ~= "string" and type(word) ~= "number" then
      error(("found %s, expected a string or number in a command"):format(
        tostring(word)), 0)
    end
    word = tostring(word)
    pieces[i + 1] = "$" .. #word .. "\r\n" .. word .. "\r\n"
  end
  return table.concat(pieces)
end

-- These two raise a list with the reason if they cannot read.
local function take(stream, size, deadline)
  local bytes, why = stream:read(size, deadline and math.max(deadline - now(), 0))
  return bytes or error({why})
end

local function take_reply(stream, deadline)
  local line = take(stream, "line", deadline)
  local kind, rest = line:sub(1, 1), line:sub(2)
  if kind == "+" or kind == "-" then
    return kind == "+" and rest or {error = rest}
  end
  local number = line:find("^[:$*]%-?%d+$") and math.tointeger(tonumber(rest)) or
                   error({"damaged"})
  if kind == ":" then
    return number
  elseif number < 0 then
    return false
  elseif kind == "$" then
    local bytes = take(stream, number, deadline)
    return take(stream, 2, deadline) == "\r\n" and bytes or error({"damaged"})
  end
  local list = {}
  for i = 1, number do
    list[i] = take_reply(stream, deadline)
  end
  return list
end

function resp.read(stream, limit)
  local good, reply = pcall(take_reply, stream, limit and now() + duration(limit))
  if good then
    return reply
  end
  return nil, type(reply) == "table" and reply[1] or error(reply, 0)
end

function resp.client(address, options)
  return setmetatable({address = address, options = options or {}, idle = {}}, Client)
end

function Client:close()
  while #self.idle > 0 do
    table.remove(self.idle):close()
  end
end

Client.__close = Client.close

local function reuse(client)
  while #client.idle > 0 do
    local stream = table.remove(client.idle)
    if stream.state == "open" and stream.unread == 0 and
      stream.opened_to == client.address then
      return stream
    end
    stream:close()
  end
end

-- Returns the replies, or nil, "failed" or "timeout", and the reason.
local function exchange(client, commands)
  local address, pieces, replies = client.address, {}, {}
  local deadline = now() + duration(client.options.limit or core.host.timeout or "1 s")
  for i, command in ipairs(commands) do
    pieces[i] = resp.encode(command)
  end
  local stream, why = reuse(client)
  if not stream then
    stream, why = connect(address, deadline - now())
  end
  if not stream then
    return nil, "failed", ("no connection to %s (%s)"):format(address, why)
  end
  -- A late reply must not be taken for that of the next command.
  local _ <close> = setmetatable({}, {__close = function()
    return #replies == #commands or stream:close()
  end})
  if client.options.password and not stream.opened_to then
    stream:write(resp.encode{"AUTH", client.options.user or "default", client.options.password})
    local reply, silence = resp.read(stream, math.max(deadline - now(), 0))
    if reply ~= "OK" then
      if reply then core.answered(reply.error) end
      return nil, "failed", ("no login at %s (%s)"):format(address, reply and reply.error or silence)
    end
  end
  stream:write(table.concat(pieces))
  local refusal
  for i = 1, #commands do
    replies[i], why = resp.read(stream, math.max(deadline - now(), 0))
    if why then
      return nil, "timeout",
             ("no answer from %s (%s); it may have happened"):format(address, why)
    end
    refusal = refusal or type(replies[i]) == "table" and replies[i].error or nil
  end
  core.answered(refusal)
  stream.opened_to = address
  table.insert(client.idle, stream)
  return replies
end

-- Like exchange() for one command. An error of the server counts as "failed".
local function ask(client, command)
  local replies, outcome, why = exchange(client, {command})
  if replies and type(replies[1]) == "table" and replies[1].error then
    return nil, "failed", replies[1].error
  end
  return replies, outcome, why
end

local function fail(command, outcome, why)
  error(("resp.%s(%q): %s: %s"):format(
    command[1], tostring(command[2] or ""):sub(1, 60), outcome, why), 0)
end

function Client:pipeline(commands)
  local replies, outcome, why = exchange(self, commands)
  return replies or fail(commands[1], outcome, why)
end

function Client:call(...)
  local command = table.pack(...)
  for i = 1, math.max(command.n, 1) do
    command[i] = command[i] or false -- resp.encode() refuses it
  end
  local replies, outcome, why = ask(self, command)
  if not replies then
    fail(command, outcome, why)
  end
  return replies[1] or nil
end

-- Calls with a history -----------------------------------------------------------

-- Runs `command` as an operation of the model kv. `finish` ends the operation
-- with the reply, and returns the results of the call.
local function record(client, name, key, value, command, finish)
  resp.encode(command) -- a wrong argument raises its error before the operation
  local operation <close> = require("history").invoke(name, key, value)
  local replies, outcome, why = ask(client, command)
  if not replies then
    if outcome == "failed" or name == "read" then
      operation:fail()
    end
    fail({name, key}, outcome, why)
  end
  return finish(operation, replies[1])
end

local function done(operation)
  operation:ok()
end

function Client:get(key)
  return record(self, "read", key, nil, {"GET", key or false}, function(operation, value)
    operation:ok(value or nil)
    return value or nil
  end)
end

function Client:put(key, value)
  record(self, "write", key, tostring(value), {"SET", key or false, value or false}, done)
end

function Client:append(key, value)
  record(self, "append", key, tostring(value), {"APPEND", key or false, value or false}, done)
end

function Client:delete(key)
  return record(self, "delete", key, nil, {"DEL", key or false}, function(operation, count)
    operation:ok()
    return count > 0
  end)
end

function Client:cas(key, old, new)
  local values = {old and tostring(old) or json.null, tostring(new)}
  return record(self, "cas", key, values, {"EVAL", CAS, 1, key or false, new or false, old},
                function(operation, reply)
    if reply[1] == 1 then
      operation:ok()
      return true
    end
    operation:mismatch()
    return false, reply[2] or nil
  end)
end

return resp
