-- SPDX-License-Identifier: Apache-2.0
-- Calls to the key-value service. The numbers are those of KvVerb.
local call = require("seedbed.calls").kv

local kv = {}

local function fail(name, key, reason)
  error(("kv.%s(%q): %s"):format(name, tostring(key):sub(1, 60), reason), 0)
end

function kv.get(key, limit)
  local ok, value = call(0, key, nil, nil, limit)
  if not ok then fail("get", key, value) end
  return value
end

function kv.put(key, value, limit)
  local ok, reason = call(1, key, value, nil, limit)
  if not ok then fail("put", key, reason) end
end

function kv.cas(key, old, new, limit)
  local ok, value = call(2, key, new, old, limit)
  if ok == nil then fail("cas", key, value) end
  if ok then return true end
  return false, value
end

function kv.append(key, value, limit)
  local ok, reason = call(3, key, value, nil, limit)
  if not ok then fail("append", key, reason) end
end

function kv.delete(key, limit)
  local ok, value = call(4, key, nil, nil, limit)
  if not ok then fail("delete", key, value) end
  return value ~= nil
end

return kv
