-- SPDX-License-Identifier: Apache-2.0
local chaos = require "chaos"
local services = require "services"

-- Old events fill the store, so that each new one replaces one of them.
local old, kilobyte = {}, ("x"):rep(1000)
for i = 1, 100 do old[i] = {type = "old", data = kilobyte} end
repeat services.events.store_batch{events = old} until services.events.stats().evicted > 0

local budget = services.cluster.status().memory_used * 100 // 90
fault{kind = "memory", nodes = "all", amount = budget .. " B", duration = "45 s"}
chaos.slow_links(50, "delay 1250ms 750ms", "45 s")
local users = spawn(chaos.run_users, "20/s", "45 s")

-- A burst needs more memory than is left.
for _ = 1, 30 do spawn(pcall, services.events.store, {type = "burst", data = kilobyte:rep(5)}) end

local high, most, shed = 0, 0, {}
for second = 1, 44 do
  if second == 10 then fault{kind = "partition", groups = {{"one"}, "rest"}, duration = "10 s"} end
  for _, node in ipairs(nodes) do
    local status = services.cluster.status({}, {node = node})
    local percent = 100 * status.memory_used / status.memory_budget
    assert(status.memory_budget == budget and percent >= 89)
    high, most, shed[node] = high + (percent > 95 and 1 or 0), math.max(most, percent), status.shed
  end
  sleep("950 ms")
end
metric("pressure_percent", 100 * high / (44 * #nodes))
metric("memory_percent", math.ceil(most))
metric("shed", math.max(table.unpack(shed)))

chaos.compare(await(users), nodes)
