-- SPDX-License-Identifier: Apache-2.0
-- Adds entries and never changes one. In the end, the replicas must agree, and have each acknowledged entry once.
-- store:add(value) adds an entry. store:list(node) returns the rows of one replica, as strings.
local client = require "seedbed.client"
local core = require "seedbed.core"
local compare = require "replicas"
local work = require "workload-steps"

-- A value has 13 digits, so that it differs from the other numbers in a row, and fits a column of text or numbers.
local VALUE = "%f[%d]7" .. ("%d"):rep(12) .. "%f[%D]"

-- Returns how often `rows` have each value. A row with only one value counts once: it may be both key and value.
local function count_values(rows)
  local counts = {}
  for _, row in ipairs(rows) do
    local values, mixed = {}, false
    for value in row:gmatch(VALUE) do
      values[#values + 1] = value
      mixed = mixed or value ~= values[1]
    end
    for _, value in ipairs(mixed and values or {values[1]}) do counts[value] = (counts[value] or 0) + 1 end
  end
  return counts
end

return function(store)
  local entries = {}
  local function add()
    local entry = {value = ("7%04d%02d%06d"):format(me.id, me.incarnation % 100, #entries + 1)}
    entries[#entries + 1] = entry
    local good, why = pcall(work.record, "add", "entries", entry.value, store.add, store, entry.value)
    entry.acknowledged, entry.refused = good, not good and why:find("failed:")
    if not good then error(why, 0) end
  end
  local function judge(rows)
    local lost
    for node, list in pairs(rows) do
      local counts = count_values(list)
      for _, entry in ipairs(entries) do
        local times = counts[entry.value] or 0
        local wrong = times > 1 and "an entry was applied twice"
          or times > 0 and entry.refused and "a refused entry was applied"
          or times == 0 and entry.acknowledged and "an acknowledged entry is lost"
        local lines = wrong and
          {("n%d has %s %d times; history.jsonl has its request"):format(node, entry.value, times)}
        if wrong and times > 0 then return wrong, lines, true end
        lost = lost or wrong and {wrong, lines}
      end
    end
    return table.unpack(lost or {})
  end

  require("history").model("none")
  -- A wrong template would look like a lost entry later.
  local good, why = pcall(eventually, config.patience or "20 s", function()
    add()
    local rows = store:list(choose(nodes))
    local counts = count_values(rows)
    for _, entry in ipairs(entries) do
      if counts[entry.value] then return end
    end
    error("config.list does not show an added entry; its first row is " .. (rows[1] or "missing"):sub(1, 200), 0)
  end, "200 ms")
  if not good then return core.probe("script", "the workload could not begin: " .. why, 0, client.VERDICT) end
  work.run(add)
  work.insist(add)
  compare(store, judge)
  count("clients_finished")
end
