-- SPDX-License-Identifier: Apache-2.0
-- The load of kill_platform.sh. It goes on until the name "enough" is registered,
-- and then looks for everything that was acknowledged, on every node.
local http = require "http"
local services = require "services"

local created, attempts, deposits, tasks, enough = {}, 0, 0, {}, false

-- A request to the gateway is not repeated, so it may or may not have happened.
local function create()
  attempts = attempts + 1
  local name = "experiment-" .. attempts
  local answered, answer = pcall(http.post, choose(nodes), "/api/experiments/create",
                                 {name = name, nodes = {"node1"}, hold = true})
  if answered and answer.status == 200 then
    assert(not created[answer.json.id], "an id is given twice")
    created[answer.json.id] = name
    count("created")
  else
    assert(not answered or answer.status >= 503, answered and answer.body)
    count("not_acknowledged")
  end
end

-- This call is repeated until it is acknowledged, and happens once.
local function deposit()
  services.economics.deposit{name = "account", balance = 1}
  deposits = deposits + 1
  count("deposits")
end

for i = 1, 16 do
  tasks[i] = spawn(function()
    while not enough do
      (i % 2 == 0 and create or deposit)()
      sleep("0..60 ms")
    end
  end)
end
services.registry.wait_for({name = "enough"}, {wait = "1 h"})
enough = true
for _, task in ipairs(tasks) do await(task) end

for _, node in ipairs(nodes) do
  local there, stored, names, last = {node = node}, {}, {}, 0
  assert(services.economics.account({name = "account"}, there).balance == deposits)
  there.stale = true
  eventually("60 s", function()
    repeat
      local page = services.experiments.list({id = last}, there).experiments
      for _, row in ipairs(page) do
        assert(not names[row.name], row.name .. " is stored twice")
        stored[row.id], names[row.name], last = row.name, true, row.id
      end
    until #page == 0
    for id, name in pairs(created) do assert(stored[id] == name, name .. " is lost") end
  end, "200 ms")
end
assert(deposits > 0 and next(created))
