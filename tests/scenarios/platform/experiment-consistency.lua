-- SPDX-License-Identifier: Apache-2.0
local phoenix = require "phoenix"
local database = require("services").experiments
local api = phoenix.setup(1)

local experiments = phoenix.in_parallel(1000, function(i)
  return api.create{name = "consistency-test-" .. i}
end)

local names = {}
for i, experiment in ipairs(experiments) do
  assert(experiment.name == "consistency-test-" .. i)
  assert(not names[experiment.id], "an id is given twice")
  names[experiment.id] = experiment.name
end

-- The table of each node has exactly these, read without the gateway.
for _, node in ipairs(nodes) do
  eventually("10 s", function()
    local last, found = 0, 0
    repeat
      local page = database.list({id = last}, {node = node, stale = true}).experiments
      for _, row in ipairs(page) do
        assert(names[row.id] == row.name)
        last, found = row.id, found + 1
      end
    until #page == 0
    assert(found == 1000, found)
  end, "200 ms")
end
metric("stored", #experiments)
count("finished")
