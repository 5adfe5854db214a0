-- SPDX-License-Identifier: Apache-2.0
-- Maelstrom's services. They answer as soon as this module is loaded.
local json = require "json"
local messages = require "maelstrom.messages"

local STATES_KEPT = 32 -- by seq-kv

local text = messages.text

local function refusal(code, why)
  return {type = "error", code = code, text = why}
end

local function or_null(value)
  return value == nil and json.null or value
end

-- Returns the answer to `request` if its key has `value`, and any value to write.
local function apply(request, value)
  if request.type == "write" then
    return {type = "write_ok"}, or_null(request.value)
  elseif request.type ~= "read" and request.type ~= "cas" then
    return refusal(10, "expected read, write or cas")
  elseif value == nil and not (request.type == "cas" and request.create_if_not_exists == true) then
    return refusal(20, "key does not exist")
  elseif request.type == "read" then
    return {type = "read_ok", value = value}
  elseif value ~= nil and text(value) ~= text(request.from) then
    return refusal(22, ("current value %s is not %s"):format(text(value), text(request.from)))
  end
  return {type = "cas_ok"}, or_null(request.to)
end

-- A request that changes nothing sees any of the last `kept` states, but none before
-- the last one that its sender has seen. With one state, the store is linearizable.
local function sequential(kept)
  local keys, seen, last = {}, {}, 0 -- a key has a list of versions, the newest first
  local function value_at(versions, state)
    for _, version in ipairs(versions) do
      if version.state <= state then
        return version.value
      end
    end
  end
  return function(request, sender)
    local key = text(request.key)
    local versions = keys[key] or {}
    seen[sender] = math.random(math.max(seen[sender] or 0, last - kept + 1), last)
    local old = value_at(versions, seen[sender])
    local answer, new = apply(request, old)
    if new == nil or old ~= nil and text(new) == text(old) then
      return answer
    end
    answer, new = apply(request, value_at(versions, last))
    last = last + 1
    seen[sender] = last
    if new ~= nil then
      table.insert(versions, 1, {state = last, value = new})
      keys[key], versions[kept + 1] = versions, nil
    end
    return answer
  end
end

-- Two replicas with Lamport clocks, which now and then tell each other of a key.
local function last_write_wins()
  local replicas = {{clock = 0, keys = {}}, {clock = 0, keys = {}}}
  return function(request)
    local key, which = text(request.key), math.random(2)
    local own, other = replicas[which], replicas[3 - which]
    local version, news = own.keys[key], other.keys[key]
    if news and chance(0.25) and (not version or version.stamp < news.stamp) then
      version, own.clock = news, math.max(own.clock, other.clock)
    end
    request.create_if_not_exists = nil -- Maelstrom's lww-kv lacks it
    local answer, new = apply(request, version and version.value)
    if new ~= nil then
      own.clock = own.clock + 1
      version = {stamp = 2 * own.clock + which, value = new}
    end
    own.keys[key] = version
    return answer
  end
end

local function timestamps()
  local last = -1
  return function(request)
    if request.type ~= "ts" then
      return refusal(10, "expected ts")
    end
    last = last + 1
    return {type = "ts_ok", ts = last}
  end
end

local services = {
  ["lin-kv"] = sequential(1),
  ["seq-kv"] = sequential(STATES_KEPT),
  ["lww-kv"] = last_write_wins(),
  ["lin-tso"] = timestamps(),
}

messages.listen(messages.SERVERS, function(message)
  local serve, request = services[message.dest], message.body
  if serve and messages.hosts[message.src] and request.type ~= "error" then
    local answer = serve(request, message.src)
    answer.in_reply_to = or_null(request.msg_id)
    messages.send(messages.SERVERS, message.dest, message.src, answer)
  end
end)
