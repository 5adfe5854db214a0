-- SPDX-License-Identifier: Apache-2.0
-- seedbed-broker(7) on the logs of a single broker.
local expect = require "expect"
local http = require "http"
local wire = require "broker_wire"

local between, has, like, takes = expect.between, expect.has, expect.like, expect.takes
local case, consumer, logged = wire.case, wire.consumer, wire.logged

wire.find_leader()
require "broker_groups"

case("the level written waits for no sync", {}, function(producer)
  for _ = 1, 4 do
    sleep("10 ms")
    takes(0, "0.5 ms", producer.publish, producer, "a", "x", {level = "WRITTEN"})
    takes(0, "2.5 ms", producer.publish, producer, "a", "x", {level = "WRITTEN"})
  end
  wire.restart("kill")
  like(wire.list("a"), {{count = 8}})
end)

case("a stop confirms what it has, and waits only for the disk", {}, function(producer)
  local worker = consumer("a", {name = "g", count = 0})
  sleep("10 ms")
  producer:offer("a", "x")
  sleep("0.3 ms")
  fault{kind = "stop", nodes = 1, duration = "1 ms"}
  producer:gets("CONFIRM", {status = "OK"})
  worker:gets("BYE", {status = "UNAVAILABLE"}, "5 ms")
  sleep("10 ms")
  consumer("a", {name = "g"}):receives("x", {deliveries = 1})
end)

case("files come and go", {log_segment_size = "4 KiB", retention_size = "0 B",
                           cache_size = "5004 B"}, function(producer)
  local large = ("x"):rep(5000)
  consumer("a", {name = "g"}):leave()
  consumer("a", {name = "old"}):leave()
  for _ = 1, 2 do producer:publish("a", large) end
  producer:order("DELETE", "a", "old")
  logged("deleted the group old")
  for _ = 1, 2 do producer:publish("a", large) end
  like(wire.topic("a"), {files = 5, memory_bytes = 5 * 256, disk_bytes = between(20000, 24000)})
  like(wire.metrics().cache_bytes, 5004)
  local worker = consumer("a", {name = "g"})
  worker:receives{large, large, large, large}
  worker:settle("ACK", 2, 3)
  worker:leave(1)
  sleep("120 ms")
  wire.restart("stop")
  like(wire.topic("a"), {files = 2, groups = 1, producers = 1, backlog = 1, next_offset = 4, damaged_total = 0})
  like(wire.metrics().cache_bytes, 0)
  consumer("a", {name = "g"}):receives(large, {deliveries = 2})
  wire.hello():order("PURGE", "a")
  logged("purged it")
  sleep("10 ms")
  like(wire.topic("a"), {files = 1, disk_bytes = between(1, 1000)})
end)

case("acknowledged messages free their file before it is full", {log_segment_size = "64 KiB", retention_size = "0 B"},
     function(producer)
  producer:publish("a", ("x"):rep(5000))
  sleep("70 ms")
  like(wire.topic("a"), {files = 1, disk_bytes = between(1, 1000)})
end)

case("a full disk", {["topic.live.durable"] = "no"}, function(producer)
  local other, doomed = wire.producer(), wire.producer()
  producer:publish("a", "x")
  local full = fault{kind = "disk-full", nodes = 1}
  doomed:offer("b", "x")
  producer:offer("a", ("y"):rep(5000)):quiet("700 ms")
  like(producer.why, "cannot write the topic a: the disk is full")
  logged("^error: topic [ab]: cannot write broker%-%d+%-0+1: the disk is full", 2)
  other:offer("a", "z"):refused("DISK", "the disk is full")
  other:publish("live", "z")
  like(wire.topic("a").files, 1)
  other:order("DROP", "b")
  logged("deleted it")
  doomed:dismissed("UNAVAILABLE", "the disk is full")
  like(http.get(1, "/health"), {status = 503, body = has("the topic a")})
  full:heal()
  producer:gets("CONFIRM", {status = "OK", offset = 1}, "320 ms")
  logged("^info: topic a: the disk works again")
end)

case("reads that fail", {cache_size = "0 B"}, function(producer)
  producer:publish("a", "x")
  sleep("60 ms")
  fault{kind = "disk-eio", nodes = 1, duration = "300 ms"}
  local reader = consumer("a", {start = "OLDEST"})
  takes("300 ms", "1100 ms", reader.receives, reader, "x", nil, "2 s")
  logged("^error: topic a: cannot read broker.*: the disk has failed")
  fault{kind = "disk-eio", nodes = 1, duration = "100 ms"}
  fault{kind = "kill", nodes = 1, duration = "1 ms"}
  sleep("90 ms")
  like(http.get(1, "/health"), {status = 503, body = has("starting")})
  takes(0, "70 ms", wire.find_leader)
  like(wire.list("a"), {{count = 1}})
end)

case("a reload makes topics durable", {durable = "no"}, function(producer)
  for _, pattern in ipairs{"d.*", "*.x.>", "e.*", "d.*.*.*"} do consumer(pattern, {name = "g"}):leave() end
  producer:publish("d.a", "x")
  producer:publish("d.b", "x")
  wire.configure{durable = "no", ["topic.d.*.durable"] = "yes", ["topic.f.x.y.durable"] = "yes"}
  sleep("10 ms")
  logged("^reload: 2 changed, 2 kept: topic.d.a.durable topic.d.b.durable$")
  logged("^reload: 0 changed", "any")
  like({producer:publish("d.a", "x").level, producer:publish("d.c", "x").level}, {"RECEIVED", "SYNCED"})
  consumer("dead.d.c.g dead.e.c.g", {watch = true})
  like(wire.list("dead.>"), {{level = "SYNCED", start = "OLDEST"}, {level = "RECEIVED"}})
  wire.restart()
  local operator = wire.hello()
  for pattern, status in pairs{["d.*"] = "OK", ["*.x.>"] = "OK", ["e.*"] = "NOT_FOUND", ["d.*.*.*"] = "NOT_FOUND"} do
    operator:order("DELETE", pattern, "g", status)
  end
  logged("deleted the group g", 3)
end)

case("a purge frees a small file, also after a restart", {}, function(producer)
  for _, name in ipairs{"a", "b"} do producer:publish(name, ("x"):rep(2000)) end
  for _, name in ipairs{"a", "b"} do
    wire.hello():order("PURGE", name)
    logged("purged it")
    sleep("5 ms")
    like(wire.topic(name), {files = 1, disk_bytes = between(1, 1000)})
    wire.restart()
  end
end)

case("a power loss takes no byte from an idle broker", {log_segment_size = "1 KiB"}, function(producer)
  for _ = 1, 8 do producer:publish("a", ("x"):rep(1500)) end
  sleep("60 ms")
  local before = like(wire.topic("a"), {files = 9})
  fault{kind = "crash", nodes = 1, duration = "1 ms"}
  sleep("2 ms")
  wire.find_leader()
  like(wire.topic("a"), {files = 9, disk_bytes = before.disk_bytes, damaged_total = 0})
end)

case("spilled messages do not survive a restart",
     {durable = "no", routing = "queue", buffer_size = 1, when_full = "spill"},
     function(producer)
  for _ = 1, 3 do producer:publish("a", "x") end
  sleep("10 ms")
  like(wire.topic("a").files, 1)
  wire.restart("kill")
  like(wire.list(), {})
end)
