-- SPDX-License-Identifier: Apache-2.0
local chaos = require "chaos"
local events = require("services").events

events.store{type = "start"}
chaos.slow_links(30, "delay 550ms 450ms loss 2%", "60 s")
local users = spawn(chaos.run_users, "20/s", "60 s")

-- The cluster has recovered when every survivor takes a command.
local survivors, recoveries = {table.unpack(nodes)}, {}
for i = 1, 2 do
  sleep("10 s")
  fault{kind = "crash", nodes = table.remove(survivors, math.random(#survivors))}
  local crashed = now()
  recoveries[i] = spawn(eventually, "30 s", function()
    for _, node in ipairs{table.unpack(survivors)} do
      events.store({type = "recovered"}, {node = node, limit = "10 s"})
    end
    return now() - crashed
  end)
end
metric("recovered_ns", math.max(await(recoveries[1]), await(recoveries[2])))

chaos.compare(await(users), survivors)
