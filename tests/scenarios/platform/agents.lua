-- SPDX-License-Identifier: Apache-2.0
-- Agents for the scenarios of the service coordination.
local services = require "services"
local coordination = services.coordination

local agents = {}

-- Starts an agent that talks to `node`, and calls `work(group)` for each of its
-- tasks. It returns the agent's description for coordinate_agent_group.
function agents.start(id, node, work)
  local agent = {id = id, pid = id .. "@n" .. node, node = node}
  coordination.heartbeat(agent, {node = node})
  local pulse = background(function()
    while true do
      sleep("1 s")
      services.cast("coordination.heartbeat", agent, {node = node})
    end
  end)
  local worker = background(function()
    while work do
      local ok, group = pcall(coordination.assignment, agent, {node = node, wait = "1 min"})
      if ok then
        work(group)
        pcall(coordination.finish, {coordination_id = group.coordination_id, agent = id},
              {node = node})
      else
        sleep("100 ms")
      end
    end
  end)
  return setmetatable(agent, {__index = {tasks = {pulse, worker}}})
end

-- Starts agent_`first` to agent_`last` on the nodes in turn, and returns their list.
function agents.start_many(first, last, work)
  local list = {}
  for i = first, last do
    local id = "agent_" .. i
    list[#list + 1] = agents.start(id, nodes[(i - 1) % #nodes + 1],
                                   work and function(group) work(id, group) end)
  end
  return list
end

-- The agent stops without notice.
function agents.crash(agent)
  for _, task in ipairs(agent.tasks) do cancel(task) end
end

-- Returns the group, which has to complete within `limit`.
function agents.await_completion(id, limit)
  local group = eventually(limit, function()
    return coordination.outcome({coordination_id = id}, {wait = limit})
  end)
  assert(group.state == "completed", group.state)
  return group
end

-- Returns a list of names as one text, in order.
function agents.names(list)
  table.sort(list)
  return table.concat(list, " ")
end

return agents
