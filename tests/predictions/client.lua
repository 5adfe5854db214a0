-- SPDX-License-Identifier: Apache-2.0
-- The client of all cases, live and simulated. An operation that fails ends the run.
local broker = require "broker"
local cluster = require "cluster"
local kv = require "kv"

local FOUNDING, WARM_UP = "8 s", "4 s"
local padding = ("x"):rep((config.kib and config.kib * 1024 or 100) - 8)
local function value(number) return ("%08d"):format(number) .. padding end

-- Kills a node, and starts it again after `wait` has returned. Returns the time between.
local function outage(node, wait)
  local began, kill = now(), nil
  if me.live then print("kill " .. node) else kill = fault{kind = "kill", nodes = node} end
  wait()
  local time = now() - began
  if me.live then print("start " .. node) else kill:heal() end
  return time
end

-- A work does one operation. If only a part of it counts, it returns that part's time.
local works, arrivals = {}, {}

function works.put(number) kv.put(number % 100, value(number)) end

function works.publish(number) broker.publish("news", value(number), {level = config.level}) end

function works.deliver(number)
  arrivals[number] = mailbox()
  spawn(works.publish, number)
  for _ = 1, config.readers or 1 do arrivals[number]:take() end
end

function works.task()
  local task = cluster.submit{command = {"sleep", "0.1"}}
  repeat until cluster.task(task).state == "completed"
end

function works.failover(number)
  works.put(number)
  return outage(cluster.leader(), function() works.put(number) end)
end

function works.dead()
  local node = cluster.leader() % #nodes + 1
  local function becomes(view)
    eventually("60 s", function() return cluster.members()[node].swim == view end, "50 ms")
  end
  becomes "alive"
  return outage(node, function() becomes "dead" end)
end

function works.heal(number)
  local alone, cut = {}, nil
  for node = 1, #nodes do alone[node] = {node} end
  if me.live then print("cut") else cut = fault{kind = "partition", groups = alone} end
  sleep(math.random(duration("3 s"), duration("6 s")))
  if me.live then print("heal") else cut:heal() end
  local began = now()
  works.put(number)
  return now() - began
end

if config.work == "suspect" then return sleep(config.time) end -- predict.py counts
sleep(FOUNDING)
-- A task on the leader saves a round trip, so the first election would decide the figure.
if config.work == "task" then assert(cluster.cordon((cluster.leader()))) end
for reader = 1, config.work == "deliver" and (config.readers or 1) or 0 do
  local subscription = broker.subscribe("news", {group = "g" .. reader})
  background(function()
    while true do
      local message = subscription:receive()
      arrivals[tonumber(message.data:sub(1, 8))]:put(true)
      spawn(message.ack, message)
    end
  end)
end

-- The operations count that begin after the warm-up.
local from, length = now() + duration(WARM_UP), duration(config.time or "60 s")
local times, sum, last = {}, 0, 0
local function operation()
  local began = now()
  last = last + 1
  local time = works[config.work](last) or now() - began
  if began >= from then times[#times + 1], sum = time, sum + time end
end
-- With a rate, there are so many users that an operation never waits for one.
local totals = load{mix = {work = operation}, duration = duration(WARM_UP) + length,
                    rate = config.rate and config.rate .. "/s", think = config.think,
                    users = config.users or 5 * (config.rate or 0) + 1}
assert(totals.failed + totals.timeout == 0, "an operation has failed")

-- All figures are in millionths of their unit, which is ms or 1/s.
table.sort(times)
for _, percent in ipairs{50, 90, 99} do
  metric("figure_p" .. percent, times[math.ceil(#times * percent / 100)])
end
metric("figure_mean", sum / #times)
count("figure_rate", #times * 1e15 / length)
