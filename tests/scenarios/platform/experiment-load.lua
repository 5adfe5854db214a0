-- SPDX-License-Identifier: Apache-2.0
local phoenix = require "phoenix"
local api = phoenix.setup(1)

local CLIENTS, REQUESTS = 100, 100
local latencies, errors, began = {}, 0, now()
phoenix.in_parallel(CLIENTS, function(client)
  for request = 1, REQUESTS do
    local sent = now()
    local done = pcall(api.create, {name = ("load-test-%d-%d"):format(client, request)})
    latencies[#latencies + 1] = now() - sent
    errors = errors + (done and 0 or 1)
  end
end)
metric("requests_per_second", CLIENTS * REQUESTS * duration("1 s") // (now() - began))
metric("errors", errors)

table.sort(latencies)
for _, percent in ipairs{50, 95, 99} do
  metric(("p%d_ns"):format(percent), latencies[#latencies * percent // 100 + 1])
end
assert(#latencies == 10000 and errors / #latencies < 0.01)

-- The answers stand for stored experiments.
eventually("10 s", function()
  for _, stored in ipairs(api.call("cluster/status").tables) do
    if stored.name == "experiments.experiments" then
      return stored.rows >= #latencies - errors and stored.rows <= #latencies
    end
  end
  return false
end)
count("finished")
