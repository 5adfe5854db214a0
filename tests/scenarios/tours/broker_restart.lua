-- SPDX-License-Identifier: Apache-2.0
-- What a single broker keeps if it ends at the worst moment.
local expect = require "expect"
local wire = require "broker_wire"

local between, like, takes = expect.between, expect.like, expect.takes
local case, consumer, logged = wire.case, wire.consumer, wire.logged

-- If a broker starts without files, its first topic gets the number 1.
local function file(segment)
  return ("broker-00000001-%012d"):format(segment)
end

wire.find_leader()
case("records that were not synced are read from their last copy", {}, function(producer)
  for i = 1, 3 do producer:offer("a", tostring(i), {level = "WRITTEN"}) end
  sleep("0.3 ms")
  fault{kind = "kill", nodes = 1, duration = "1 ms"}
  sleep("2.5 ms")
  wire.restart("kill")
  sleep("60 ms")
  wire.restart("kill")
  like(wire.topic("a").files, 3)
  -- A read of an older copy would fail.
  for segment = 1, 2 do fault{kind = "disk-eio", nodes = 1, file = file(segment), duration = "10 ms"} end
  consumer("a", {start = "OLDEST"}):receives("1 2 3")
  sleep("10 ms")
end)

local reported = 0
for round = 1, 4 do
  case("damage in a complete file is no unfinished write", {log_segment_size = "1 KiB"}, function()
    wire.restart("stop")
    wire.producer():publish("a", ("x"):rep(4000))
    sleep("5 ms")
    fault{kind = "disk-bit-flip", nodes = 1, file = file(1)}
    wire.restart()
    local damaged = wire.topic("a").damaged_total
    assert(damaged == 1 or wire.list()[1].count == 1)
    logged("skipped %d+ damaged bytes", damaged)
    reported = reported + damaged
  end)

  case("damage in the only write of a file costs no group, producer or offset",
       {log_segment_size = "16 KiB", retention_size = "0 B"}, function(producer)
    for i = 1, round do consumer("a", {name = "g" .. i, count = 0}) end
    producer:publish("a", {"x", ("y"):rep(2000)})
    sleep("70 ms")
    fault{kind = "disk-bit-flip", nodes = 1}
    wire.restart()
    like(wire.topic("a"), {groups = round, producers = 1, next_offset = 2})
  end)
end
assert(reported > 0)

case("each answer waits for one sync, and then survives a power loss", {}, function()
  local function durable(f, ...)
    takes("2 ms", "5.5 ms", f, ...)
    wire.restart()
  end
  local function settle(action)
    local worker = consumer("a", {name = "g", count = 1})
    local packet = worker:gets("DELIVER")
    worker:send("SETTLE", {action = action, tag = 1, count = 1})
    durable(function()
      repeat until worker.inbox:take().kind == "SETTLED"
    end)
    return packet
  end
  local function order(kind, topic, name)
    durable(function() wire.hello():order(kind, topic, name) end)
    logged("connection")
  end
  durable(consumer, "a", {name = "g"})
  durable(function() wire.producer():publish("a", "x y z") end)
  like(settle("NACK"), {offset = 0, deliveries = 1})
  like(settle("ACK"), {offset = 0, deliveries = 2})
  like(wire.list(), {{count = 3}, {floor = 1}})
  order("DELETE", "a", "g")
  order("PURGE", "a")
  like(wire.list(), {{count = 0, offset = 3}})
  order("DROP", "a")
  durable(consumer, "p.*", {name = "g"})
  order("DELETE", "p.*", "g")
  wire.producer():publish("p.a", "x")
  like(wire.list(), {{topic = "p.a"}})
end)

case("joining a group that needs no record waits for no sync", {}, function(producer)
  consumer("a", {name = "g"}):leave()
  producer:offer("a", "x")
  takes(0, "0.7 ms", consumer, "a")
  takes(0, "0.7 ms", consumer, "a", {name = "g"})
end)

case("a restart frees the disk of spilled messages", {["topic.a.durable"] = "no", routing = "queue", buffer_size = 1,
                                                      when_full = "spill"}, function(producer)
  for _ = 1, 4 do producer:publish("a", ("x"):rep(50000)) end
  sleep("10 ms")
  wire.restart("kill")
  for _ = 1, 3 do wire.producer():publish("b", ("x"):rep(50000)) end
end)

case("dedup_window begins anew at a start", {dedup_window = "200 ms"}, function(producer)
  producer:publish("a", "x")
  sleep("150 ms")
  wire.restart()
  sleep("180 ms")
  like(wire.topic("a").producers, 1)
  sleep("80 ms")
  like(wire.topic("a").producers, 0)
end)

case("a file without messages is used until it is full", {log_segment_size = "16 KiB"}, function(producer)
  for _ = 1, 8 do
    consumer("a", {name = "g"}):leave()
    producer:order("DELETE", "a", "g")
    logged("deleted the group")
  end
  like(wire.topic("a"), {files = 1, disk_bytes = between(2500, 4000)})
end)

case("a stop waits for a consumer that has to resume", {durable = "no", ack_timeout = "20 ms"}, function(producer)
  local worker = consumer("a", {name = "g"})
  producer:publish("a", "x")
  worker:send("CREDIT", {size = worker:receives("x").wire_size}):gets("EXPIRED", nil, "80 ms")
  logged("did not acknowledge")
  fault{kind = "stop", nodes = 1, duration = "1 ms"}
  worker:quiet()
  worker:send("RESUME", {tag = 1}):send("CREDIT", {size = worker:receives("x").wire_size}):settle("ACK", 2)
  worker:gets("BYE", {status = "UNAVAILABLE"}, "2 ms")
  wire.find_leader()
end)
