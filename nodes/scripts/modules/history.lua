-- SPDX-License-Identifier: Apache-2.0
-- Operations of a script's own in the history. script_operation.h has the
-- format of the statements.
local client = require "seedbed.client"
local core = require "seedbed.core"
local json = require "json"

local history = {}
local model = "kv"
local shared = {} -- idle processes of operations without a session

local function check_name(name, what, pattern)
  if type(name) ~= "string" or not name:find(pattern or "^[%w_.-]+$") then
    error(("found %s, expected the name of %s"):format(tostring(name), what), 0)
  end
  return name
end

function history.model(name)
  model = check_name(name, "a built-in model", "^[%w_.:,=-]+$")
end

local Operation = {__name = "operation", __index = {}}

-- The places are the numbers of ClientOutcome.
for outcome, name in ipairs{"ok", "fail", "info", "mismatch"} do
  Operation.__index[name] = function(self, value)
    if getmetatable(self) ~= Operation or not self.process then
      error("expected an operation that has not ended; write :" .. name .. "()", 0)
    end
    local told = outcome == 1 and value ~= nil
    core.probe("client.outcome", told and json.encode(value) or "", self.process,
               outcome, client.OPERATION, told and 0 or 1)
    self.idle[#self.idle + 1], self.process = self.process, nil
  end
end

function Operation.__close(self)
  if self.process then
    self:info()
  end
end

local function invoke(idle, name, key, value)
  local words = check_name(name, "an operation") .. " " .. model
  local text = json.encode(value)
  key = tostring(key or "")
  local process = table.remove(idle) or client.take_process()
  core.probe("client.invoke", key .. text .. words, process,
             client.OPERATION | client.JSON, #key, #text)
  return setmetatable({process = process, idle = idle}, Operation)
end

function history.invoke(...)
  return invoke(shared, ...)
end

function history.session()
  local idle = {client.take_process()}
  return {invoke = function(...) return invoke(idle, ...) end}
end

function history.record(name, key, value, work, ...)
  if type(work) ~= "function" then
    error("expected a name, a key, a value and a function", 0)
  end
  local operation <close> = history.invoke(name, key, value)
  local result = work(...)
  operation:ok(result)
  return result
end

return history
