-- SPDX-License-Identifier: Apache-2.0
-- What the chaos scenarios share: slow links, users, and the comparison of nodes.
local services = require "services"

local chaos = {}

-- Gives the words of netem to this percentage of the links between nodes.
function chaos.slow_links(percent, netem, time)
  local links = {}
  for a = 1, #nodes do
    for b = a + 1, #nodes do table.insert(links, math.random(#links + 1), {a, b}) end
  end
  for i = 1, #links * percent // 100 do
    fault{kind = "link", nodes = links[i][1], to = links[i][2], netem = netem, duration = time}
  end
end

-- Users store events and read them back. Returns the acknowledged ones by id.
function chaos.run_users(rate, time)
  local last, number = services.events.store{type = "chaos", data = 0}.ids[1], 0
  local stored = {[last] = 0}
  local totals = load{users = 1000, rate = rate, duration = time, mix = {
    store = function()
      number = number + 1
      local own = number
      last = services.events.store{type = "chaos", data = own}.ids[1]
      stored[last] = own
    end,
    get = function()
      local id = last
      assert(services.events.get{id = id}.data == stored[id])
    end}}
  local attempted = totals.ok + totals.failed + totals.timeout
  metric("attempted", attempted)
  metric("availability_percent", 100 * totals.ok // attempted)
  metric("errors_per_million", 1e6 * (attempted - totals.ok) / attempted)
  return stored
end

-- Sets the share of the acknowledged events that these nodes have themselves.
function chaos.compare(stored, survivors)
  local found, expected = 0, 0
  services.events.store{type = "end"}
  sleep("3 s")
  for _, node in ipairs(survivors) do
    local all = services.events.query({type = "chaos", limit = 10000}, {node = node, stale = true})
    for _, event in ipairs(all.events) do
      found = found + (stored[event.id] == event.data and 1 or 0)
    end
    for _ in pairs(stored) do expected = expected + 1 end
  end
  metric("consistency_percent", 100 * found // expected)
end

return chaos
