-- SPDX-License-Identifier: Apache-2.0
-- Publishes to the broker and receives from it. broker_calls.h has the
-- connections; this file lets tasks wait for them.
local client = require "seedbed.client"
local core = require "seedbed.core"
local pubsub = require "seedbed.pubsub"

local broker = {}

local function fail(name, reason)
  error(("broker (%s): %s"):format(name, reason), 0)
end

local function check_options(options, known)
  for key in pairs(options or {}) do
    if not (known .. ","):find("%f[%a]" .. tostring(key):gsub("%W", "%%%0") .. ",") then
      error(("found the option %s, expected one of %s"):format(tostring(key), known), 0)
    end
  end
  return options or {}
end

local function deadline_after(limit)
  return core.now() + core.duration(limit or client.timeout)
end

-- Returns the state of a new connection, and its handler. `results` has the
-- tickets of tasks, by the sequence number or id that they wait for.
local function connection()
  local self = {waiting = core.queue(), results = {}}
  return self, function(event, first, size, value, reason)
    if event == "state" then
      self.ready, self.ended = first, size
      while core.wake_first(self.waiting, true) do end
      return
    end
    for i = 0, size - 1 do
      local ticket = self.results[first + i]
      self.results[first + i] = nil
      if ticket then
        core.wake(ticket, true, event == "outcome" and value >= 0 and value + i or value, reason)
      end
    end
  end
end

-- Waits for the next input of the connection. Returns nil at `deadline`.
local function changes(self, name, deadline)
  if self.ended then
    fail(name, self.ended == "" and "it is closed" or "failed: " .. self.ended)
  end
  return core.wait_in(self.waiting, deadline and deadline - core.now())
end

local function result(self, name, number, deadline)
  self.results[number] = core.ticket()
  local came, value, reason = core.wait(deadline - core.now())
  if not came then
    fail(name, "timeout: no broker has answered; it may still happen")
  elseif reason then
    fail(name, "failed: " .. reason)
  end
  return value
end

local producer

function broker.publish(topic, data, options)
  options = check_options(options, "level, priority, delay, timeout")
  local deadline = deadline_after(options.timeout)
  if not producer then
    local handler
    producer, handler = connection()
    producer.number = pubsub.producer(handler)
  end
  repeat
    local sequence = pubsub.publish(producer.number, topic, data, options.level,
                                    options.priority or 0, options.delay)
    if sequence then
      return result(producer, "publish", sequence, deadline)
    end
  until not changes(producer, "publish", deadline)
  fail("publish", "timeout: no broker takes messages; it has not happened")
end

local Subscription = {__name = "subscription", __index = {}}

-- Returns the metatable for the messages of `self`.
local function message_methods(self)
  local methods = {}
  for _, action in ipairs{"ack", "nack", "reject"} do
    methods[action] = function(message, delay)
      if not self.acks or type(message) ~= "table" or message.settled then
        error("expected a message that still needs an acknowledgement", 0)
      end
      message.settled = action
      return pubsub.settle(self.number, message.id, action,
                           action == "nack" and delay or nil) and
               result(self, action, message.id, deadline_after()) or false
    end
  end
  return {__name = "message", __index = methods}
end

function Subscription.__index.close(self)
  pubsub.leave(self.number)
end
Subscription.__close = Subscription.__index.close

local function leave_unless_ready(holder)
  if holder.subscription then
    holder.subscription:close()
  end
end

function broker.subscribe(patterns, options)
  options = check_options(options, "group, from, prefetch, acks, timeout")
  local deadline = deadline_after(options.timeout)
  local offset = math.type(options.from) == "integer" and options.from
  local self, handler = connection()
  self.acks = options.acks ~= false and options.prefetch ~= 0
  self.message = message_methods(self)
  self.number = pubsub.consumer(
    handler, options.group, offset and "offset" or options.from or "usual",
    offset or 0, self.acks and (options.prefetch or 256) or 0,
    table.unpack(type(patterns) == "table" and patterns or {patterns}))
  local holder <close> = setmetatable(
    {subscription = setmetatable(self, Subscription)},
    {__close = leave_unless_ready})
  while not self.ready do
    if not changes(self, "subscribe", deadline) then
      fail("subscribe", "timeout: no broker has answered")
    end
  end
  holder.subscription = nil
  return self
end

-- A message is taken only by a running task, so a cancelled task loses none.
function Subscription.__index.receive(self, limit)
  local deadline = limit and deadline_after(limit)
  repeat
    local id, topic, data, offset, priority, deliveries, missed =
      pubsub.take(self.number)
    if id then
      return setmetatable({id = id, topic = topic, data = data, offset = offset,
                           priority = priority, deliveries = deliveries,
                           missed = missed}, self.message)
    end
  until not changes(self, "receive", deadline)
  return nil, "timeout"
end

return broker
