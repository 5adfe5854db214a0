-- SPDX-License-Identifier: Apache-2.0
-- Runs transactions that read lists and append to them. In the end it reads all lists.
-- The run judges the history at the level config.consistency.
local json = require "json"
local work = require "workload-steps"

-- Three lists are in use at a time. A new one replaces the oldest, so they stay short.
local LISTS, NEW_LIST_EVERY = 3, duration("2 s")

local function newest_key() return now() // NEW_LIST_EVERY + LISTS end

-- A store that cannot append reads whole lists and writes them back, with the `update` of bank.lua.
local function rewrite(store, steps)
  local keys = {}
  for index, step in ipairs(steps) do keys[index] = "list" .. step[2] end
  store:update(keys, function(found)
    local changed = {}
    for index, step in ipairs(steps) do
      local list = changed[keys[index]] or found[keys[index]] or ""
      if step[1] == "r" then step[3] = work.numbers(list) else changed[keys[index]] = list .. " " .. step[3] end
    end
    return changed
  end)
end

-- store:transact(steps) runs one transaction. A step is {"append", key, number} or
-- {"r", key}, and keys are integers from 1. For a read, it sets step[3] to a new list of the numbers.
return function(store)
  local transact, appended = store.transact or rewrite, 0
  local function append(key)
    appended = appended + 1
    return {"append", key, appended * 10000 + me.id}
  end
  local function record(steps)
    work.record("txn", nil, steps, function()
      transact(store, steps)
      for _, step in ipairs(steps) do
        if step[1] == "r" then step[3] = json.list(assert(step[3], "a read has no result")) end
      end
      return steps
    end)
  end

  require("history").model("list-append:" .. (config.consistency or store.consistency or "strict-serializable"))
  work.run(function()
    local steps = {}
    for index = 1, math.random(4) do
      local key = newest_key() - math.random(0, LISTS - 1)
      steps[index] = chance("50%") and {"r", key} or append(key)
    end
    record(steps)
  end)
  work.insist(function() record{append(newest_key())} end)
  for first = 1, newest_key(), 100 do -- etcd allows 128 reads in a transaction.
    work.insist(function()
      local steps = {}
      for key = first, math.min(first + 99, newest_key()) do steps[#steps + 1] = {"r", key} end
      record(steps)
    end)
  end
  count("clients_finished")
end
