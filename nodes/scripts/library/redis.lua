-- SPDX-License-Identifier: Apache-2.0
-- Redis as the store of a workload.
local json = require "json"
local work = require "workload-steps"

-- The script becomes one line, because errors quote it.
local SWAP = ([[
local found = cjson.decode(ARGV[1])
for _, key in ipairs(KEYS) do
  if redis.call("GET", key) ~= (found[key] or false) then return false end
end
return redis.call("MSET", unpack(ARGV, 2))]]):gsub("%s+", " ")

-- Writes only if none of the keys has changed since the read.
local function update(redis, keys, change)
  local found, words = {}, {table.unpack(keys)}
  for index, value in ipairs(work.without_effect(redis.call, redis, "MGET", table.unpack(keys))) do
    found[keys[index]] = value or nil
  end
  local changed = change(found)
  table.insert(words, json.encode(found))
  for key, value in pairs(changed) do table.move({key, value}, 1, 2, #words + 1, words) end
  assert(not next(changed) or redis:call("EVAL", SWAP, #keys, table.unpack(words)), "failed: a key has changed")
  return found
end

return {store = function()
  local redis = require("resp").client(work.address(6379), work.login())
  redis.update = update
  work.insist(redis.call, redis, "PING")
  return redis
end}
