-- SPDX-License-Identifier: Apache-2.0
-- The workloads broadcast and g-set. Their elements are 0, 1, 2 and so on.
local clients = require "maelstrom.client"
local json = require "json"
local names = require("maelstrom.messages").names

local function tree(branches)
  return function(low, high) return (high - 1) // branches == low end
end

-- These return true if the nodes with the numbers `low` < `high` are neighbours.
local topologies = {
  line = tree(1), tree = tree(2), tree2 = tree(2), tree3 = tree(3), tree4 = tree(4),
  total = function() return true end,
  grid = function(low, high)
    local side = math.ceil(math.sqrt(#names))
    return high == low + side or high == low + 1 and high % side ~= 0
  end,
}

local function neighbours(topology)
  local linked = topologies[topology]
    or require("seedbed.core").refuse(("found the unknown topology %s"):format(topology))
  local lists = {}
  for high, name in ipairs(names) do
    lists[name] = json.list()
    for low = 1, high - 1 do
      if linked(low - 1, high - 1) then
        table.insert(lists[name], names[low])
        table.insert(lists[names[low]], name)
      end
    end
  end
  return lists
end

-- An element's stable latency lasts from when it is known to the start of the last read
-- that lacks it. This and the quantiles are Jepsen's definitions.
local function state_latencies(known_at, lacked_at)
  local times, stale = {}, 0
  for element, time in pairs(known_at) do
    times[#times + 1] = math.max((lacked_at[element] or 0) - time, 0)
    stale = stale + (times[#times] >= duration("1 ms") and 1 or 0)
  end
  table.sort(times)
  metric("stale_count", stale)
  for name, percent in pairs(times[1] and {p50 = 50, p95 = 95, p99 = 99, max = 100} or {}) do
    metric("stable_latency_" .. name .. "_ns", times[math.min(#times * percent // 100 + 1, #times)])
  end
end

-- The request `add` has its element in the member `one`, and a read has all in `all`.
local function set(add, one, all)
  local added, known_at, lacked_at, finals = 0, {}, {}, {}
  local workload = {model = "set-full"}

  -- Returns the elements as keys. Maelstrom accepts repeated ones, so they are dropped.
  local function read(client)
    local began, has, distinct, size = now(), {}, json.list(), 0
    client:invoke("read")
    local answer = client:ask({type = "read"}, {[all] = clients.list_of()})
    if not answer then
      return nil
    end
    local elements, ended = clients.items(answer[all]), now()
    for i = 1, #elements do
      local element = elements[i]
      if not has[element] then
        size = size + 1
        has[element], distinct[size] = true, element
      end
    end
    if size < #elements then
      count("reads_with_duplicates")
    end
    for element = 0, added - 1 do
      if not has[element] then
        lacked_at[element] = math.max(lacked_at[element] or 0, began)
      elseif not known_at[element] then
        known_at[element] = ended
      end
    end
    client:finish("ok", distinct)
    return has, began
  end

  function workload.operate(client)
    if chance(0.5) then
      return read(client)
    end
    local element = added
    added = added + 1
    client:invoke(add, element)
    if client:ask({type = add, [one] = element}, {}) then
      client:finish("ok")
      known_at[element] = known_at[element] or now()
    end
  end

  function workload.conclude(client)
    local has, began = read(client)
    finals[#finals + 1] = has and {node = client.node, has = has, began = began}
    return has
  end

  -- The model judges only the final read that begins last.
  function workload.judge()
    for _, final in ipairs(finals) do
      local lost = {}
      for element = 0, added - 1 do
        if not final.has[element] and (known_at[element] or now()) < final.began then
          lost[#lost + 1] = element
        end
      end
      if lost[1] then
        return clients.violate("lost: the final read of %s lacks %d of %d elements, such as %d",
                               final.node, #lost, added, lost[1])
      end
    end
    state_latencies(known_at, lacked_at)
  end

  return workload
end

return {
  ["g-set"] = function() return set("add", "element", "value") end,
  broadcast = function(options)
    local workload = set("broadcast", "message", "messages")
    workload.greeting = {type = "topology", topology = neighbours(options.topology)}
    return workload
  end,
}
