-- SPDX-License-Identifier: Apache-2.0
-- For applications. The clients `apps`, one on each node, run the same script.
-- They call each other, and report events and metrics without waiting.
local json = require "json"
local services = require "services"

local app = {}

-- Returns the number of other nodes, once all have the same leader.
function app.connected()
  eventually("30 s", function()
    local leader = services.cluster.status().leader
    for _, node in ipairs(nodes) do
      assert(leader ~= 0 and services.cluster.status({}, {node = node}).leader == leader)
    end
  end, "100 ms")
  return #nodes - 1
end

local last_id = 0

-- Returns a text that is unique in the cluster.
function app.new_id()
  last_id = last_id + 1
  return me.index .. "-" .. last_id
end

-- Calls between applications ---------------------------------------------------

-- A call is {id, name, arguments...}, and its answer {-id, result}.
local callers, last_call, idle = {}, 0, 0

-- Lets all nodes call these functions. One more task is started whenever all
-- are busy.
function app.serve(functions)
  local function serve()
    while true do
      local message, from = receive()
      if message[1] > 0 then
        if idle == 0 then background(serve) else idle = idle - 1 end
        send(from, {-message[1], functions[message[2]](table.unpack(message, 3))})
        idle = idle + 1
      elseif callers[-message[1]] then
        callers[-message[1]]:put(message)
      end
    end
  end
  background(serve)
end

-- Returns the result of a function on a node. Raises an error at the limit.
function app.call(node, limit, name, ...)
  local id = last_call + 1
  last_call, callers[id] = id, mailbox()
  send(groups.apps[node], {id, name, ...})
  local answer = callers[id]:take(limit)
  callers[id] = nil
  if not answer then error(("%s on n%d: timeout"):format(name, node)) end
  return answer[2]
end

-- Events and metrics -----------------------------------------------------------

-- Stores an event, and returns its id.
function app.store(event)
  event.node = me.index
  return services.events.store(event).ids[1]
end

local BATCH, PATIENT = 500, {limit = "1 h"}
local events, samples, series, sender = {}, {}, {}, nil

local function hand_over()
  repeat
    if #events < BATCH then sleep(config.batch_time or "100 ms") end
    local batch, measured = table.move(events, 1, BATCH, 1, {}), samples
    events, samples, series = table.move(events, BATCH + 1, #events, 1, {}), {}, {}
    if #measured > 0 then services.telemetry.record({samples = measured}, PATIENT) end
    if #batch > 0 then services.events.store_batch({events = batch}, PATIENT) end
  until #events + #samples == 0
  sender = nil
end

-- Queues an event. Like the metrics, it is stored with the next batch.
function app.emit(type, data)
  events[#events + 1] = {type = type, data = data, node = me.index, correlation_id = app.new_id()}
  sender = sender or background(hand_over)
end

-- A batch has one sample for each series.
local function sample(kind, name, labels)
  local key = name .. json.encode(labels or {})
  if not series[key] then
    series[key] = {kind = kind, name = name, labels = labels, node = me.index, value = 0}
    samples[#samples + 1] = series[key]
    sender = sender or background(hand_over)
  end
  return series[key]
end

function app.counter(name, labels, amount)
  local counter = sample("COUNTER", name, labels)
  counter.value = counter.value + (amount or 1)
end

function app.gauge(name, value, labels)
  sample("GAUGE", name, labels).value = value
end

-- Returns the sum of the cluster's series that have this name and these labels.
function app.total(name, labels)
  local sum = 0
  for _, one in ipairs(services.telemetry.metrics{prefix = name}.series) do
    local matches = one.name == name
    for key, value in pairs(labels or {}) do matches = matches and one.labels[key] == value end
    sum = sum + (matches and one.value or 0)
  end
  return sum
end

-- Waits until each of these metrics has its value.
function app.expect_totals(totals)
  eventually("20 s", function()
    for name, expected in pairs(totals) do
      local found = app.total(name)
      assert(found == expected, ("%s is %d, expected %d"):format(name, found, expected))
    end
  end, "500 ms")
end

-- Tasks ------------------------------------------------------------------------

-- Spends the time of {name, shortest, longest}. Returns the name and the time.
-- Times are in milliseconds.
function app.work(kind)
  local time = math.random(kind[2], kind[3])
  sleep(time * 1000000)
  return kind[1], time
end

-- Calls `step` again and again for this time. Returns how often it returned true.
function app.repeat_for(time, step)
  local stop, done = now() + duration(time), 0
  while now() < stop do done = done + (step() and 1 or 0) end
  return done
end

-- Calls work(1) to work(count) at the same time. Returns the sum of their results.
function app.parallel(count, work)
  local tasks, sum = {}, 0
  for i = 1, count do tasks[i] = spawn(work, i) end
  for _, task in ipairs(tasks) do sum = sum + (await(task) or 0) end
  return sum
end

return app
