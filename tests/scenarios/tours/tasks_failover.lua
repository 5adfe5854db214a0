-- SPDX-License-Identifier: Apache-2.0
-- A new leader gets results soon, and a snapshot keeps the queue.
local cluster = require "cluster"
local expect = require "expect"

local like = expect.like

local function run(spec)
  local id = cluster.submit(spec)
  eventually("1 s", function() return cluster.task(id).state == "running" end, "20 ms")
  return id
end

local old, members = cluster.leader(), cluster.events("members")
local id = run{command = "sleep 0.05", exclude = "n" .. old}
local down = fault{kind = "kill", nodes = old}
local elected
repeat elected = assert(members:next("2 s")) until elected.kind == "leader"
sleep("110 ms")
like(like(cluster.task(id), {state = "completed"}).ended - elected.time, expect.between(0, "110 ms"))
down:heal()
sleep("300 ms")
count("cases")

local first = run{command = "sleep 100", unique = "key", require = "n1", backoff = "1 ms"}
local head = cluster.submit{command = "true", nodes = 3, cpus = 2, priority = 1, parents = {id}}
local child = cluster.submit{command = "true", parents = {head}}
for _ = 1, 20 do cluster.task(id) end
fault{kind = "kill", nodes = {2, 3}, duration = "1 ms"}
fault{kind = "pause", nodes = 1, duration = "400 ms"}
sleep("450 ms")
like({cluster.submit{command = "true", unique = "key"}}, {first, true})
like(cluster.task((cluster.submit{command = "true", priority = 0})).why, ("task %d comes first"):format(head))
cluster.cancel(first)
eventually("200 ms", function() return cluster.task(child).state == "completed" end)
count("cases")
