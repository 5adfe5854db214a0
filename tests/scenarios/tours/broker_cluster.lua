-- SPDX-License-Identifier: Apache-2.0
-- seedbed-broker(7) on clusters.
local expect = require "expect"
local http = require "http"
local wire = require "broker_wire"

local between, has, like, takes = expect.between, expect.has, expect.like, expect.takes
local case, consumer, logged = wire.case, wire.consumer, wire.logged

local function follower()
  return wire.leader % #nodes + 1
end

sleep("20 ms")
like(http.get(1, "/health"), {status = 503, body = has("no leader")})
wire.find_leader()
require "broker_groups"

case("followers name the leader, and compare settings", {}, function(producer)
  like(producer.welcome, {silence = duration("2 s"), epoch = between(1, 99)})
  wire.connect(follower()):send("HELLO"):gets("BYE", {status = "NOT_LEADER", node = wire.leader, body = has("leads")})
  local other = fault{kind = "config", nodes = follower(), config = {durable = "yes", routing = "queue"}}
  sleep("2100 ms")
  logged("^warning: the settings of topics differ .* in: routing;", 2)
  like(wire.metrics(follower()), {nodes_with_other_settings = 1, serving = 0, healthy = 1})
  other:heal()
  sleep("1100 ms")
  logged("^info: node %d has the same settings", 2)
  like(wire.metrics().nodes_with_other_settings, 0)
end)

case("a purge frees the disks", {}, function(producer)
  for _ = 1, 4 do producer:publish("a", ("x"):rep(5000)) end
  like(wire.metrics().disk_bytes, between(20000, 30000))
  producer:order("PURGE", "a")
  logged("purged it")
  sleep("160 ms")
  for _, node in ipairs(nodes) do like(wire.metrics(node), {files = 2, disk_bytes = between(100, 6000)}) end
end)

case("a snapshot replaces topics and patterns", {["topic.live.durable"] = "no"}, function(producer)
  local away, old = follower(), wire.leader
  consumer("old.*", {name = "g"}):leave()
  producer:publish("gone", "x")
  producer:publish("kept", "x")
  sleep("60 ms")
  local cut = fault{kind = "partition", nodes = away}
  producer:order("DELETE", "old.*", "g")
  consumer("new.*", {name = "g"}):leave()
  for _ = 1, 8 do producer:publish("kept", ("x"):rep(600)) end
  producer:order("DROP", "gone")
  logged("deleted", 2)
  sleep("30 ms")
  cut:heal()
  for _ = 1, 60 do producer:publish("busy", "x") end
  -- Only `away` gets the last entry, so it wins the next election.
  cut = fault{kind = "partition", nodes = away % #nodes + 1}
  producer:offer("kept", "y"):gets("CONFIRM", {offset = 9}, "1 s")
  local down = fault{kind = "kill", nodes = old}
  cut:heal()
  wire.find_leader(old)
  like(wire.leader, away)
  producer = wire.producer()
  producer:publish("old.a", "x")
  producer:publish("new.a", "x")
  like(wire.list(), {{count = 60}, {count = 10}, {topic = "new.a"}, {name = "g"}, {topic = "old.a"}})
  down:heal()
  producer:order("DELETE", "new.*", "g")
  logged("deleted the group", 2)
end)

case("a deletion needs all nodes", {["topic.live.durable"] = "no"}, function(producer)
  producer:publish("a", "x")
  local down = fault{kind = "kill", nodes = 3}
  fault{kind = "kill", nodes = {1, 2}, duration = "1 ms"}
  sleep("2 ms")
  wire.find_leader(3)
  producer = wire.producer()
  producer:publish("live", "x")
  producer:order("DROP", "live")
  logged("deleted it")
  producer:send("DROP", {topic = "a"})
  takes("2 s", "2.1 s", producer.gets, producer, "DELETED", {status = "UNSUPPORTED", body = has("node 3")}, "3 s")
  down:heal()
end)

case("a leader that stops hands over", {}, function(producer)
  local old = wire.leader
  sleep("100 ms")
  producer:offer("a", "x")
  sleep("0.3 ms")
  fault{kind = "stop", nodes = old, duration = "1 ms"}
  producer:gets("CONFIRM", {status = "OK"})
  producer:gets("BYE", {status = "NOT_LEADER"})
  takes(0, "140 ms", wire.find_leader, old)
end)

case("the digest follows every change, and forgets deleted topics", {}, function(producer)
  local function snapshot(changed)
    producer:publish("scratch", "x")
    producer:order("DROP", "scratch")
    logged("deleted it")
    sleep("30 ms")
    fact("snapshot", {node = wire.leader, changed = changed})
  end
  sleep("200 ms")
  snapshot()
  local worker = consumer("a", {name = "g"})
  snapshot(true)
  producer:publish("a", "x y")
  worker:receives("x y")
  snapshot(true)
  snapshot(false)
  worker:settle("ACK", 2)
  snapshot(true)
  worker:settle("NACK", 1, 1, 1, "1 h")
  snapshot(true)
end)

case("a topic that is not durable spills", {durable = "no", routing = "queue", buffer_size = 1, when_full = "spill",
                                            cache_size = "0 B"}, function(producer)
  for i = 1, 3 do producer:publish("a", tostring(i)) end
  sleep("60 ms")
  like(wire.topic("a").files, 1)
  local full = fault{kind = "disk-full", nodes = wire.leader}
  producer:publish("a", ("x"):rep(5000))
  sleep("10 ms")
  logged("^error: topic a: cannot write spill%-")
  producer:offer("a", "y"):refused("DISK", "the disk is full")
  full:heal()
  sleep("320 ms")
  logged("the disk works again")
  consumer("a", {count = 0}):receives{"1", "2", "3", ("x"):rep(5000)}
end)
