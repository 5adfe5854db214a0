-- SPDX-License-Identifier: Apache-2.0
-- The workloads that need no model: echo, unique-ids and the counters.
local clients = require "maelstrom.client"
local text = require("maelstrom.messages").text

local workloads = {}

function workloads.echo(options)
  if not (options.nemesis:find("kill") or options.nemesis:find("pause") or options.nemesis:find("all")) then
    options.availability = 1 -- Maelstrom's checker demands every answer
  end
  return {operate = function(client)
    local words = "Please echo " .. math.random(0, 127)
    client:invoke("echo", words)
    local answer = client:ask({type = "echo", echo = words}, {echo = clients.any})
    if answer and client:finish("ok", answer.echo) and answer.echo ~= words then
      clients.violate("wrong echo: %s returned %s for %s", client.node, text(answer.echo), text(words))
    end
  end}
end

workloads["unique-ids"] = function()
  local makers = {} -- nodes, by id
  return {operate = function(client)
    client:invoke("generate")
    local answer = client:ask({type = "generate"}, {id = clients.any})
    if answer then
      local id = text(answer.id)
      client:finish("ok", answer.id)
      if makers[id] then
        clients.violate("duplicate id: %s and then %s generated %s", makers[id], client.node, id)
      end
      makers[id] = client.node
    end
  end}
end

-- Returns the sorted, disjoint `ranges` together with their copies moved by `delta`.
local function widen(ranges, delta)
  local all, merged = {}, {}
  for i, range in ipairs(ranges) do
    all[2 * i - 1], all[2 * i] = range, {range[1] + delta, range[2] + delta}
  end
  table.sort(all, function(a, b) return a[1] < b[1] end)
  for _, range in ipairs(all) do
    local last = merged[#merged]
    if last and range[1] <= last[2] + 1 then
      last[2] = math.max(last[2], range[2])
    else
      merged[#merged + 1] = range
    end
  end
  return merged
end

-- A final read is the sum of the acknowledged adds and any of the unanswered ones.
local function counter(least)
  local sum, possible, finals, changed = 0, {{0, 0}}, {}, false
  local workload = {}

  local function read(client)
    client:invoke("read")
    local answer = client:ask({type = "read"}, {value = clients.integer})
    return answer and client:finish("ok", answer.value) and answer.value
  end

  function workload.operate(client)
    local delta = math.random(least, 14) -- reads are as frequent as ten deltas
    if delta > 4 then
      return read(client)
    end
    client:invoke("add", delta)
    local answer, outcome = client:ask({type = "add", delta = delta}, {})
    if answer then
      client:finish("ok")
      sum, changed = sum + delta, changed or delta ~= 0
    elseif outcome == "info" then
      possible = widen(possible, delta)
    end
  end

  function workload.conclude(client)
    local value = read(client)
    finals[#finals + 1] = value and {node = client.node, value = value}
    return value
  end

  function workload.judge()
    for _, final in ipairs(finals) do
      local fits, words = false, {}
      for i, range in ipairs(possible) do
        local low, high = sum + range[1], sum + range[2]
        fits = fits or low <= final.value and final.value <= high
        words[i] = low == high and low or low .. " to " .. high
      end
      if not fits then
        return clients.violate("wrong sum: the final read of %s is %d, expected %s",
                               final.node, final.value, table.concat(words, " or "))
      end
    end
    return changed or clients.doubt("no add has changed the counter; raise the rate")
  end

  return workload
end

workloads["g-counter"] = function() return counter(0) end
workloads["pn-counter"] = function() return counter(-5) end

return workloads
