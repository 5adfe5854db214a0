-- SPDX-License-Identifier: Apache-2.0
-- Runs transactions that read lists and append to them, until the time config.finish,
-- which must be after the last fault. Then it reads all lists. The run judges the
-- history at the level config.consistency.
local history = require "history"
local json = require "json"

-- Three lists are in use at a time. A new one replaces the oldest, so they stay short.
local LISTS, NEW_LIST_EVERY = 3, duration("2 s")

local function newest_key() return now() // NEW_LIST_EVERY + LISTS end

-- Returns true if the transaction has committed.
local function record(store, steps)
  local operation <close> = history.invoke("txn", nil, steps)
  local good, why = pcall(store.transact, store, steps)
  if good then
    for _, step in ipairs(steps) do
      if step[1] == "r" then step[3] = json.list(assert(step[3], "a read has no result")) end
    end
    operation:ok(steps)
  elseif why:find("failed:") then
    operation:fail()
  else
    assert(why:find("timeout:"), why)
  end
  return good
end

-- store:transact(steps) runs one transaction. A step is {"append", key, number} or
-- {"r", key}, and keys are integers from 1. For a read, it sets step[3] to a new list of
-- the numbers. It raises an error with "failed:" if the transaction has had no effect,
-- and one with "timeout:" if it may have committed.
return function(store)
  local appended = 0
  history.model("list-append:" .. config.consistency)
  while now() < duration(config.finish) do
    local steps = {}
    for index = 1, math.random(4) do
      local key = newest_key() - math.random(0, LISTS - 1)
      appended = appended + 1
      steps[index] = chance("50%") and {"r", key} or {"append", key, me.id * 100000 + appended}
    end
    record(store, steps)
    sleep(config.think)
  end
  eventually("20 s", function()
    local steps = {}
    for key = 1, newest_key() do steps[key] = {"r", key} end
    return record(store, steps)
  end, "200 ms")
  count("clients_finished")
end
