-- SPDX-License-Identifier: Apache-2.0
local phoenix = require "phoenix"
local websocket = require "websocket"
local api = phoenix.setup(2)

local socket <close> = assert(websocket.connect(choose(nodes), "/ws", {token = api.token}))
socket:send{subscribe = "experiments.updated"}
assert(assert(socket:next("30 s")).subscribed == "experiments.updated")

local id = api.create{name = "watched"}.id
local began, last_event = now(), 0

local function next_state()
  local update = assert(socket:next(math.max(began + duration("2 min") - now(), 0)))
  assert(update.topic == "experiments.updated" and update.id > last_event)
  assert(update.data.id == id and update.data.name == "watched")
  last_event = update.id
  return update.data.state
end

assert(next_state() == "pending")
assert(next_state() == "initializing")
assert(next_state() == "running")
metric("running_seen_ns", now() - began)

api.stop{id = id}
assert(next_state() == "cancelled")
assert(select(2, socket:next(phoenix.time("20 s"))) == "timeout")
count("finished")
