-- SPDX-License-Identifier: Apache-2.0
-- Registers as nodes of ZooKeeper. config.before_read names what precedes each read.
local history = require "history"
local json = require "json"
local renew = require "zookeeper-session"

local zookeeper, session = {}, nil
local before_read = assert(({
  write = function() assert(session:set("/", "")) end,
  sync = function() assert(session:sync()) end,
  nothing = function() end,
})[config.before_read], "before_read must be write, sync or nothing")

local function invoke(...)
  session = renew(session)
  return history.invoke(...)
end

-- Returns the value and its version. After an error, `operation` has failed.
local function read(operation, key)
  local good, value, version = pcall(function()
    before_read()
    return session:get("/" .. key)
  end)
  if good then return value, version end
  operation:fail()
  error(value)
end

function zookeeper.get(_, key)
  local operation <close> = invoke("read", key)
  local value = read(operation, key)
  operation:ok(value)
  return value
end

function zookeeper.put(_, key, value)
  local operation <close> = invoke("write", key, value)
  repeat until session:set("/" .. key, value) or session:create("/" .. key, value)
  operation:ok()
end

-- No value is written twice, so another version means another value.
function zookeeper.cas(_, key, old, new)
  local operation <close> = invoke("cas", key, {old or json.null, new})
  local value, version = read(operation, key)
  if value == old and (old and session:set("/" .. key, new, version) or
                       not old and session:create("/" .. key, new)) then
    operation:ok()
  else
    operation:mismatch()
  end
end

require "registers" (zookeeper)
