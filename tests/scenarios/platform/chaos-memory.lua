-- SPDX-License-Identifier: Apache-2.0
local chaos = require "chaos"
local in_parallel = require("phoenix").in_parallel
local services = require "services"

-- Old events fill the store, so that each new one replaces one of them.
local old, kilobyte = {}, ("x"):rep(1000)
for i = 1, 100 do old[i] = {type = "old", data = kilobyte} end
repeat services.events.store_batch{events = old} until services.events.stats().evicted > 0

local budget = services.cluster.status().memory_used * 100 // 90
fault{kind = "memory", nodes = "all", amount = budget .. " B", duration = "45 s"}
local users = spawn(chaos.run_users, "20/s", "45 s")

-- A burst of large rows needs more memory than is left. Those that fit are removed again.
local experiments, refused, began = services.experiments, 0, now()
local big = {name = "big", nodes = {"host"}, hold = true, filter = {kilobyte:rep(12)}}
local burst = spawn(function()
  in_parallel(20, function()
    if services.refusal(experiments.create, big) == "no_memory" then refused = refused + 1 end
  end)
  -- On the slow links, TCP would need 20 s for these rows, and hold up all users.
  chaos.slow_links(50, "delay 1250ms 750ms", "45 s")
  sleep("2 s") -- longer than between two samples
  local kept = experiments.list().experiments
  assert(#kept + refused == 20, "a row is lost, or stored although it was refused")
  in_parallel(#kept, function(i) experiments.remove{id = experiments.stop{id = kept[i].id}.id} end)
  -- An earlier partition could end the session, and leave the outcome of these calls open.
  metric("burst_ns", now() - began)
  sleep(math.max(began + duration("35 s") - now(), 0))
  fault{kind = "partition", groups = {{"one"}, "rest"}, duration = "10 s"}
end)

local samples, high, most, shed = 0, 0, 0, 0
while now() < began + duration("43 s") do
  shed = 0
  for _, node in ipairs(nodes) do
    local status = services.cluster.status({}, {node = node})
    local percent = 100 * status.memory_used / status.memory_budget
    assert(status.memory_budget == budget and percent >= 89)
    high, most = high + (percent > 92 and 1 or 0), math.max(most, percent)
    samples, shed = samples + 1, shed + status.shed
  end
  sleep("950 ms")
end
metric("pressure_percent", math.floor(100 * high / samples + 0.5))
metric("memory_percent", math.ceil(most))
await(burst)
metric("refused_for_memory", refused)
metric("answered_busy", shed - refused)

chaos.compare(await(users), nodes)
