-- SPDX-License-Identifier: Apache-2.0
-- Runs a workload. The clients `users`, one on each node, share its users and its
-- rates. The client `monitor` samples every node once a second, collects the
-- results, and sets the metrics that the scenario judges.
local services = require "services"

local SECOND, START = duration("1 s"), duration("3 s")

-- The first parts get the remainder.
local function part(total, index, parts)
  return total // parts + (index <= total % parts and 1 or 0)
end

local function generate(spec)
  local users, parts = part(spec.users, me.index, #groups.users), #groups.users
  local result, tasks = {users = 0, waited = 0, ok = {}, errors = 0, tally = {}}, {}
  local function tally(name) result.tally[name] = (result.tally[name] or 0) + 1 end
  local weights = 0

  if spec.prepare then spec.prepare() end
  for _, operation in ipairs(spec.operations) do
    -- The weight of an operation is its share of the users.
    weights = weights + operation.weight
    local own = math.floor(users * weights + 0.5) - result.users
    result.users = result.users + own
    tasks[#tasks + 1] = spawn(function()
      local late = math.floor((me.index - 1) * SECOND / operation.frequency)
      sleep(START + late - now())
      local totals = load{
        users = own, rate = operation.frequency / parts .. "/s", even = true,
        duration = spec.duration - late, mix = {[operation.type] = function(user)
          local began = now()
          spec.actions[operation.type](tally, user)
          result.waited = result.waited + now() - began
        end}}
      result.ok[operation.type] = totals.ok
      result.errors = result.errors + totals.failed + totals.timeout
    end)
  end
  for _, task in ipairs(tasks) do await(task) end
  assert(connect(groups.monitor[1])):send(result)
end

local function sample(elapsed)
  local one = {timestamp = elapsed, nodes = {}, cluster = {memory_used = 0, memory_budget = 0}}
  for _, node in ipairs(nodes) do
    one.nodes[node] = services.cluster.status({}, {node = node})
    for key, sum in pairs(one.cluster) do one.cluster[key] = sum + one.nodes[node][key] end
  end
  return one
end

-- Adds the numbers in `from` to those in `to`.
local function add(to, from)
  for key, value in pairs(from) do
    to[key] = type(value) == "table" and add(to[key] or {}, value) or (to[key] or 0) + value
  end
  return to
end

local function monitor(spec)
  local total, reported, samples, memory = {}, 0, {}, 0
  listen(function(stream)
    add(total, assert(stream:receive()))
    reported = reported + 1
  end)
  for elapsed = 0, spec.duration - 1, SECOND do
    sleep(START + elapsed - now())
    samples[#samples + 1] = sample(elapsed)
    for _, status in ipairs(samples[#samples].nodes) do
      memory = math.max(memory, 100 * status.memory_used / status.memory_budget)
    end
  end
  eventually(START + spec.duration + 30 * SECOND - now(),
             function() assert(reported == #groups.users, "test_timeout") end)

  local ok, planned, seconds = 0, 0, spec.duration / SECOND
  for _, operation in ipairs(spec.operations) do
    ok = ok + total.ok[operation.type]
    planned = planned + math.ceil(operation.frequency * seconds)
  end
  assert(total.users == spec.users and #samples == seconds)
  assert(ok + total.errors == planned, ("%d of %d have begun"):format(ok + total.errors, planned))
  assert(samples[#samples].cluster.memory_used > samples[1].cluster.memory_used)

  -- What the users have seen must agree with what the services have counted.
  local counted = {}
  for _, series in ipairs(services.telemetry.metrics().series) do
    counted[series.name] = series.value
  end
  spec.verify(total.tally, counted)
  metric("average_response_ns", total.waited / ok)
  metric("errors_per_million", 1e6 * total.errors / planned)
  metric("operations_per_second", ok // seconds)
  metric("memory_percent", math.ceil(memory))
  metric("samples", #samples)
end

return function(spec)
  spec.duration = duration(config.duration or spec.duration)
  return (me.group == "users" and generate or monitor)(spec)
end
