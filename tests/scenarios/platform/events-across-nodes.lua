-- SPDX-License-Identifier: Apache-2.0
local events = require("services").events

local topic = "test.distributed.event"
events.subscribe({name = "test", pattern = topic}, {node = 2})
local subscriber = spawn(events.receive, {name = "test"}, {node = 2, wait = "5 s"})

events.publish({topic = "test.distributed.other"}, {node = 1})
local sent = now()
events.publish({topic = topic, data = {message = "distributed test", from_node = 1}},
               {node = 1})

local got = await(subscriber).events
metric("delivery_ns", now() - sent)
assert(#got == 1 and got[1].topic == topic)
assert(got[1].data.message == "distributed test" and got[1].data.from_node == 1)
