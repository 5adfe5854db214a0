-- SPDX-License-Identifier: Apache-2.0
local agents = require "agents"
local coordination = require("services").coordination

local finished = {}
local function long_task(agent)
  sleep("20 s")
  finished[#finished + 1] = agent
end

local team = agents.start_many(1, 5, long_task)
local id = coordination.coordinate_agent_group{agents = team}.coordination_id
local function status() return coordination.status{coordination_id = id} end

sleep("4..5 s") -- longer than the agents' lease
local before = status()
assert(before.state == "active" and #before.active_agents == 5 and not before.recovery_initiated)

agents.crash(team[1])
agents.crash(team[2])
local crashed = now()
eventually("5 s", function() return agents.names(status().failed_agents) == "agent_1 agent_2" end)
metric("detection_ns", now() - crashed)
eventually("10 s", function() return status().recovery_initiated end)
assert(status().state == "recovering" and #status().active_agents == 3)

agents.start_many(6, 7, long_task)
eventually("15 s", function() return #status().active_agents == 5 end)

local group = agents.await_completion(id, "30 s")
assert(agents.names(finished) == "agent_3 agent_4 agent_5 agent_6 agent_7")
assert(agents.names(group.failed_agents) == "agent_1 agent_2")
