-- SPDX-License-Identifier: Apache-2.0
local phoenix = require "phoenix"
local api = phoenix.setup(2)

-- Live, the shell script that runs this test reads these lines, and acts on them.
local function stop_generator()
  if not me.live then return fault{kind = "crash", nodes = "generator"} end
  print("stop the generator")
  return {heal = function() print("start the generator") end}
end

local function generator_is_gone()
  return phoenix.refusal(function() api.call("registry/lookup", {name = "generator"}) end)
    == "404 not_found"
end

local first = {id = api.create{name = "survivor"}.id}
api.wait_for(first.id, "running", "1 min")

local outage = stop_generator()
eventually("30 s", generator_is_gone, "500 ms")
local before = api.metrics(first)
local held_up = api.create{name = "during-the-outage"}
api.wait_for(held_up.id, "initializing", "30 s")
phoenix.sleep("30 s")
assert(api.get(first).state == "running")
eventually("10 s", function() return api.metrics(first).baseline.cpu ~= before.baseline.cpu end)
assert(api.get{id = held_up.id}.state == "initializing")

outage:heal()
phoenix.sleep("30 s")
local began = now()
api.wait_for(api.create{name = "post-recovery-exp"}.id, "running", "2 min")
metric("running_again_ns", now() - began)
api.wait_for(held_up.id, "running", "2 min")
assert(phoenix.states(api.get(first)) == "pending initializing running")
count("finished")
