-- SPDX-License-Identifier: Apache-2.0
-- Adds entries and never changes one. In the end, the replicas must agree, and have each acknowledged entry once.
-- store:add(value) adds an entry. store:list(node) returns the rows of one replica, as strings.
local added = require "added-entries"
local compare = require "replicas"
local work = require "workload-steps"

return function(store)
  if not added.begin(store, nil, "list", function() return store:list(choose(nodes)) end) then return end
  work.run(function() added.add(store) end)
  work.insist(added.add, store)
  local function must_stay(entry) return entry.acknowledged end
  compare(store, function(rows) return added.judge_replicas(rows, must_stay, {}) end)
  count("clients_finished")
end
