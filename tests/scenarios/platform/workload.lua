-- SPDX-License-Identifier: Apache-2.0
-- Runs a workload. The clients `users`, one on each node, share its users and its
-- rates. The client `monitor` samples every node once a second, collects the
-- results, and sets the metrics that the scenario judges.
local app = require "app"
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
      local begun, gap = 0, math.floor(parts * SECOND / operation.frequency + 0.5)
      local totals = load{
        users = own, rate = operation.frequency / parts .. "/s", even = true,
        duration = spec.duration - late, mix = {[operation.type] = function(user)
          local planned = START + late + begun * gap -- The wait for a free user counts.
          begun = begun + 1
          spec.actions[operation.type](tally, user)
          result.waited = result.waited + now() - planned
          app.counter("workload.operations", {type = operation.type})
        end}}
      result.ok[operation.type] = totals.ok
      result.errors = result.errors + totals.failed + totals.timeout
    end)
  end
  for _, task in ipairs(tasks) do await(task) end
  assert(connect(groups.monitor[1])):send(result)
end

-- Adds the numbers in `from` to those in `to`.
local function add(to, from)
  for key, value in pairs(from) do
    to[key] = type(value) == "table" and add(to[key] or {}, value) or (to[key] or 0) + value
  end
  return to
end

-- Returns the values of all series by name, from the replica of `node`.
-- With `about`, they are only those of that node.
local function telemetry(node, about)
  local values = {}
  local page = services.telemetry.metrics({node = about}, {node = node, stale = true})
  assert(page.after == "", "the series need more than one page")
  for _, series in ipairs(page.series) do add(values, {[series.name] = series.value}) end
  return values
end

local function sample(elapsed)
  local one = {timestamp = elapsed, nodes = {}, cluster = telemetry()}
  for _, node in ipairs(nodes) do
    local status = services.cluster.status({}, {node = node})
    local memory = {memory_used = status.memory_used, memory_budget = status.memory_budget}
    one.nodes[node] = add(telemetry(node, node), memory)
    add(one.cluster, memory)
  end
  fact("sample", one)
  return one
end

local function monitor(spec)
  local total, reported, samples, memory = {}, 0, {}, 0
  listen(function(stream)
    add(total, assert(stream:receive()))
    reported = reported + 1
  end)
  for elapsed = 0, spec.duration - 1, SECOND do
    sleep(math.max(START + elapsed - now(), 0))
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
  local last = eventually("5 s", function()
    local one, sum = sample(now() - START), {}
    for _, own in ipairs(one.nodes) do add(sum, own) end
    assert(sum["workload.operations"] == ok and one.cluster["workload.operations"] == ok)
    return one
  end, "500 ms")
  spec.verify(total.tally, last.cluster, function(seen, counted)
    local unseen = (counted or 0) - (seen or 0) -- An operation with an error may have happened.
    assert(unseen >= 0 and unseen <= total.errors, ("%s seen, %s counted"):format(seen, counted))
  end)
  metric("average_response_ns", total.waited / ok)
  metric("errors_per_million", math.floor(1e6 * total.errors / planned + 0.5))
  metric("operations_per_second", ok // seconds)
  metric("memory_percent", math.ceil(memory))
  metric("samples", #samples)
end

return function(spec)
  spec.duration = duration(config.duration or spec.duration)
  return (me.group == "users" and generate or monitor)(spec)
end
