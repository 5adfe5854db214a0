-- SPDX-License-Identifier: Apache-2.0
-- Reads, writes and swaps three keys. In the end each kind of operation must succeed. The run judges the history.
local work = require "workload-steps"

local KEYS = {"key1", "key2", "key3"}

-- `store` has the methods get, put and cas of the module resp.
return function(store)
  local seen, written = {}, 0
  local function new_value()
    written = written + 1
    return ("%04d%04d"):format(me.id, written)
  end
  local function get(key) seen[key] = store:get(key) end
  local function put(key) store:put(key, new_value()) end
  local function cas(key) return store:cas(key, seen[key], new_value()) end

  work.run(function() choose{get, get, put, cas}(choose(KEYS)) end)
  for _, key in ipairs(KEYS) do work.insist(get, key) end
  work.insist(put, KEYS[1])
  work.insist(function()
    local key = choose(KEYS)
    get(key)
    assert(cas(key) ~= false, "failed: a swap does not find the value that was just read")
  end)
  count("clients_finished")
end
