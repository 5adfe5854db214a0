-- SPDX-License-Identifier: Apache-2.0
-- What the chaos scenarios share: slow links, users, and the comparison of nodes.
local services = require "services"

local chaos = {}

local PATIENCE = duration("4 s") -- the longest round trip on a slow link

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
-- A request is available if it is answered within PATIENCE, and an error if it never is.
-- The worse kind of request counts, because reads go on while no disk can write.
-- The function `route`, if given, returns the options of each call.
function chaos.run_users(rate, time, route)
  local last, number = services.events.store{type = "chaos", data = 0}.ids[1], 0
  local stored = {[last] = 0}
  local stores, gets = {begun = 0, in_time = 0}, {begun = 0, in_time = 0}
  local function timed(kind, request)
    return function()
      local began = now()
      kind.begun = kind.begun + 1
      request(route and route())
      if now() - began <= PATIENCE then kind.in_time = kind.in_time + 1 end
    end
  end
  local totals = load{users = 1000, rate = rate, duration = time, mix = {
    store = timed(stores, function(options)
      number = number + 1
      local own = number
      last = services.events.store({type = "chaos", data = own}, options).ids[1]
      stored[last] = own
    end),
    get = timed(gets, function(options)
      local id = last
      assert(services.events.get({id = id}, options).data == stored[id])
    end)}}
  local attempted = totals.ok + totals.failed + totals.timeout
  metric("attempted", attempted)
  metric("availability_percent",
         math.min(100 * stores.in_time // stores.begun, 100 * gets.in_time // gets.begun))
  metric("errors_per_million", math.floor(1e6 * (attempted - totals.ok) / attempted + 0.5))
  return stored
end

-- Sets the share of the acknowledged events that these nodes have themselves.
function chaos.compare(stored, survivors)
  local found, expected = 0, 0
  services.events.store({type = "end"}, {node = survivors[1]})
  sleep(PATIENCE + duration("1 s"))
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
