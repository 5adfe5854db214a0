-- SPDX-License-Identifier: Apache-2.0
-- Runs a workload of Maelstrom. docs/test/maelstrom.md is the manual.
--
-- A workload is a function that takes the options, and returns a table with:
--   operate(client)   makes one operation
--   model             judges the history, if a model does
--   greeting          if present, a request for each node after its start
--   conclude(client)  if present, reads the final state; true if that has succeeded
--   judge()           if present, is called at the end
local clients = require "maelstrom.client"
local refuse = require("seedbed.core").refuse
local history = require "history"
local names = require("maelstrom.messages").names
local nemesis = require "maelstrom.nemesis"
require "maelstrom.stores"

local SECOND = 1000000000
local INIT_TIME, RECOVERY_TIME = 10 * SECOND, 10 * SECOND
local ATTEMPTS = 3 -- for a greeting and a final read

local DEFAULTS = {
  workload = "lin-kv", concurrency = "1n", ["time-limit"] = 60, rate = 5, latency = 0,
  nemesis = "", ["nemesis-interval"] = 10, availability = 0, topology = "grid",
  ["consistency-models"] = "strict-serializable", ["key-count"] = 10,
  ["max-txn-length"] = 4, ["max-writes-per-key"] = 16,
  planned = 0, -- 1: the scenario has the faults of `nemesis`, so the workload orders none
}

local function demand(good, why) return good or refuse(why) end

local function read_options(given)
  local options = setmetatable({}, {__index = DEFAULTS})
  for name, value in pairs(given) do
    demand(DEFAULTS[name], "found the setting " .. name .. ", expected an option of the workload")
    if type(DEFAULTS[name]) == "number" then
      value = name == "availability" and value == "total" and 1 or tonumber(value)
      demand(value and value >= 0, name .. ": expected a number without a unit")
      demand(value > 0 or DEFAULTS[name] == 0 or name == "rate", name .. ": expected more than 0")
    end
    options[name] = value
  end
  local number, each = tostring(options.concurrency):match("^([1-9]%d*)(n?)$")
  demand(number, "concurrency: expected a number such as 10 or 2n")
  options.concurrency = tonumber(number) * (each == "n" and #names or 1)
  return options
end

local function make_workload(options)
  for _, file in ipairs{"simple", "sets", "keyed"} do
    local make = require("maelstrom." .. file)[options.workload]
    if make then
      return make(options)
    end
  end
  refuse(("found the workload %s, expected one of Maelstrom's"):format(options.workload))
end

-- Returns a true value as soon as `attempt` does, and otherwise its last results.
local function persist(attempt, ...)
  for _ = 2, ATTEMPTS do
    if attempt(...) then
      return true
    end
    sleep(SECOND)
  end
  return attempt(...)
end

local function for_all(list, work)
  local tasks = {}
  for i, item in ipairs(list) do
    tasks[i] = spawn(work, item)
  end
  for _, task in ipairs(tasks) do
    await(task)
  end
end

-- Waits for the nodes, and greets them now and after each restart.
local function start(greeting)
  local function greet(node)
    local client = clients.new(node)
    return persist(client.call, client, greeting, {})
  end
  local deadline = now() + INIT_TIME
  for _ = 1, #names do
    clients.started:take(deadline - now()) -- the run judges a missing answer
  end
  if not greeting then
    return
  end
  for_all(names, function(node)
    local good, problem = greet(node)
    return good or clients.violate("%s", problem)
  end)
  background(function()
    while true do
      spawn(greet, clients.started:take())
    end
  end)
end

-- Gives operations to random idle clients, at random intervals, until `finish`.
local function generate(workload, idle, rate, finish)
  local size, freed = #idle, nil
  local function operate(client)
    workload.operate(client)
    idle[#idle + 1] = client
    return freed and freed:put(true)
  end
  local function await_idle(number)
    while #idle < number do
      freed = mailbox()
      freed:take()
      freed = nil
    end
  end
  while rate > 0 and now() < finish do
    spawn(operate, table.remove(idle, math.random(#idle)))
    sleep(math.min(math.random(math.floor(2 * SECOND / rate)), finish - now()))
    await_idle(1)
  end
  sleep(finish - now())
  await_idle(size)
end

-- A node that hangs would break no rule. So each node that has not answered its last
-- request gets some more, after the faults.
local function find_silent(workload, all)
  for_all(table.move(all, 1, #names, 1, {}), function(client)
    if not clients.responsive[client.node] then
      sleep(RECOVERY_TIME)
      return persist(function()
        workload.operate(client)
        return clients.responsive[client.node]
      end) or clients.doubt("%s still answers nothing, long after the last fault", client.node)
    end
  end)
end

local function judge_tallies(availability)
  local answered, invoked, problem = 0, 0, nil
  for name, tally in pairs(clients.tallies) do
    local ok = tally.ok + tally.mismatch
    answered, invoked = answered + ok, invoked + ok + tally.fail + tally.info
    problem = tally.problem or problem
    metric(name .. "_ok", tally.ok)
    if ok == 0 then
      clients.violate("no %s has succeeded; the last time, %s", name, tally.problem)
    elseif tally.ok == 0 then
      clients.doubt("no %s has taken effect; raise the rate or the time limit", name)
    end
  end
  if answered / invoked < availability then
    clients.violate("the availability is too low: %d of %d operations have succeeded; " ..
                      "for example, %s", answered, invoked, problem)
  end
end

local maelstrom = {client = clients.new}

function maelstrom.test(given)
  local options = read_options(given)
  local workload, all = make_workload(options), {}
  history.model(workload.model or "none")
  for i = 1, math.max(options.concurrency, #names) do -- in the end, each node is asked
    all[i] = clients.new(names[(i - 1) % #names + 1])
    all[i].index = i - 1
  end
  start(workload.greeting)
  local finish = now() + math.floor(options["time-limit"] * SECOND)
  if options.planned == 0 then
    nemesis(options.nemesis, math.ceil(options["nemesis-interval"] * SECOND), finish)
  end
  generate(workload, table.move(all, 1, options.concurrency, 1, {}), options.rate, finish)
  if not next(clients.tallies) then
    clients.doubt("there was no operation; raise the rate")
  end
  if workload.conclude then
    sleep(RECOVERY_TIME)
    for_all(all, function(client)
      return persist(workload.conclude, client) or
               clients.doubt("a final read has failed: %s", client.tally.problem)
    end)
  else
    find_silent(workload, all)
  end
  judge_tallies(options.availability)
  if workload.judge then
    workload.judge()
  end
  count("finished")
  background(sleep, "10 ms") -- end_when is judged at an event
end

return maelstrom
