-- SPDX-License-Identifier: Apache-2.0
-- Faults as Jepsen schedules them: each kind begins and ends in turn.
local kinds = {}

-- Cuts off one node, a half or less than a third, or makes overlapping majorities.
function kinds.partition()
  local size = choose{1, #nodes // 2, math.max((#nodes - 1) // 3, 1), "ring"}
  if size == "ring" and #nodes > 3 then
    return {kind = "partition-ring"}
  end
  return #nodes > 1 and {kind = "partition", nodes = "random:" .. (tonumber(size) or 1)}
end

for _, kind in ipairs{"kill", "pause"} do
  kinds[kind] = function()
    return {kind = kind, nodes = "random:" .. choose{1, math.random(#nodes)}}
  end
end

-- Orders the faults in the text `names` until the time `finish`, when all have ended.
return function(names, interval, finish)
  local function pause()
    return math.min(math.random(1000, 2 * interval), finish - now())
  end
  for name in names:gmatch("[^, ]+") do
    local draw = kinds[name] or
      require("seedbed.core").refuse("found the nemesis " .. name .. ", expected partition, pause or kill")
    background(function()
      while now() < finish do
        local keys, time = draw(), pause()
        if keys then
          keys.duration = time .. " ns"
          fault(keys)
        end
        sleep(time + pause())
      end
    end)
  end
end
