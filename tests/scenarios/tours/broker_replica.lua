-- SPDX-License-Identifier: Apache-2.0
-- A follower must be able to lead with all that it got from logs and snapshots.
local expect = require "expect"
local wire = require "broker_wire"

local between, like = expect.between, expect.like
local case, consumer, logged = wire.case, wire.consumer, wire.logged

local function follower()
  return wire.leader % #nodes + 1
end

-- The leader hands over to the only follower that has its last entry.
local function elect(node)
  local cut = fault{kind = "partition", nodes = 6 - node - wire.leader} -- the third node
  local producer = wire.producer()
  producer:publish("scratch", "x")
  producer:order("DROP", "scratch")
  logged("deleted it")
  fault{kind = "stop", nodes = wire.leader, duration = "1 ms"}
  wire.find_leader(wire.leader)
  like(wire.leader, node)
  cut:heal()
  sleep("200 ms")
end

wire.find_leader()
case("the first file counts", {}, function(producer)
  producer:publish("a", ("x"):rep(1000))
  like(wire.metrics(), {files = 1, disk_bytes = between(1000, 1500)})
end)

for _, kind in ipairs{"partition", "kill"} do
  case("a snapshot replaces the groups of patterns", {}, function(producer)
    local away = follower()
    consumer("old.*", {name = "g"}):leave()
    sleep("60 ms")
    local absence = fault{kind = kind, nodes = away}
    producer:order("DELETE", "old.*", "g")
    consumer("new.*", {name = "g"}):leave()
    for _ = 1, 8 do producer:publish("a", ("x"):rep(2000)) end
    sleep("700 ms")
    producer:publish("b", "x")
    producer:order("PURGE", "b")
    logged("connection", 2)
    sleep("100 ms")
    absence:heal()
    sleep("400 ms")
    fact("snapshot", {node = away, installed = true})
    elect(away)
    producer = wire.producer()
    for _, topic in ipairs{"new.a", "old.a"} do producer:publish(topic, "x") end
    like(wire.list(), {{count = 8}, {count = 0}, {topic = "new.a"}, {name = "g"}, {topic = "old.a"}})
    producer:order("DELETE", "new.*", "g")
    logged("deleted the group", 2)
  end)
end
