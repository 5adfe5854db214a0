-- SPDX-License-Identifier: Apache-2.0
-- Windows, back pressure and full topics, exactly at their limits.
local expect = require "expect"
local wire = require "broker_wire"

local like, takes = expect.like, expect.takes
local case, consumer, logged = wire.case, wire.consumer, wire.logged

wire.find_leader()
case("a window opens with its first free byte", {consumer_window = "512 B"}, function(producer)
  local reader, large = consumer("a", {count = 0}), ("x"):rep(600)
  producer:publish("a", large)
  producer:publish("a", "y")
  reader:send("CREDIT", {size = reader:receives(large).wire_size - 512}):quiet()
  reader:send("CREDIT", {size = 1}):receives("y", nil, "1 ms")
end)

case("the broker reads nothing from a blocked producer", {buffer_size = 1, routing = "queue"}, function(producer)
  producer:publish("a", "x")
  producer:offer("a", "y"):quiet("0.3 ms")
  producer.stream:write("\255\255\255\255")
  producer:quiet("60 ms")
  logged("is full")
  consumer("a", {count = 0})
  producer:dismissed("TOO_LARGE", "too large")
end)

case("remembered producers do not fill a topic", {durable = "no", buffer_bytes = "4 KiB", routing = "queue",
                                                  when_full = "reject"}, function(producer)
  for _ = 1, 8 do wire.producer():publish("a", ("x"):rep(512 - 256 - 4)) end
  producer:offer("a", "x"):refused("FULL", "buffer_bytes")
  logged("is full")
end)

case("one acknowledgement spans topics and gaps", {}, function(producer)
  producer:publish("b", "old")
  local worker = consumer("a b", {name = "g"})
  for _, topic in ipairs{"a", "b", "b", "late", "b"} do
    producer:publish(topic == "late" and "b" or topic, "x", {delay = topic == "late" and duration("1 h") or 0})
  end
  producer:publish("a", "y")
  worker:receives("x x x x y")
  worker:settle("ACK", 1, 4)
  like(wire.list(), {{topic = "a"}, {floor = 1, sequence = 1}, {topic = "b"}, {floor = 3, sequence = 1}})
end)

for acknowledged = 0, 2 do
  case("producers that wait together drop no more than they need", {buffer_size = 4, when_full = "drop_oldest"},
       function(producer)
    local worker, other = consumer("a", {name = "g"}), wire.producer()
    producer:publish("a", "0 1 2 3")
    worker:receives("0 1 2 3")
    if acknowledged > 0 then
      worker:settle("ACK", 2, acknowledged)
      producer:publish("a", ("x "):rep(acknowledged))
    end
    producer:offer("a", "y")
    other:offer("a", "z"):gets("CONFIRM", {status = "OK"})
    producer:gets("CONFIRM", {status = "OK"})
    like(wire.list()[2], {floor = 2 + acknowledged, sequence = 4})
  end)
end

case("acknowledgements that share a sync with new messages make room", {buffer_size = 2, when_full = "reject"},
     function(producer)
  local worker = consumer("a", {name = "g"})
  producer:publish("a", "x")
  worker:receives("x")
  worker:send("SETTLE", {tag = 1, count = 1})
  producer:offer("a", "y z")
  for offset = 1, 2 do producer:gets("CONFIRM", {status = "OK", offset = offset}) end
end)

case("a returned message that was purged is reported at once", {}, function(producer)
  local worker = consumer("a", {name = "g"})
  producer:publish("a", "x")
  worker:receives("x")
  producer:order("PURGE", "a")
  logged("purged it")
  worker:quiet("60 ms")
  worker:settle("NACK", 1)
  like(worker.missed, 1)
end)

case("one busy topic goes on without a pause", {durable = "no"}, function(producer)
  for i = 1, 70 do consumer("a", {name = "g" .. i}):leave() end
  local reader = consumer("a", {count = 0})
  for _ = 1, 150 do
    producer:publish("a", "x")
    reader:receives("x", nil, "0.1 ms")
  end
end)

case("idle topics delay no position or retry",
     {durable = "no", ["topic.a.durable"] = "yes", cache_size = "0 B"}, function(producer)
  for i = 1, 600 do producer:offer("idle." .. i, "x") end
  for _ = 1, 600 do producer:gets("CONFIRM") end
  local worker = consumer("b", {name = "g"})
  producer:publish("b", "x")
  worker:receives("x")
  worker:quiet("110 ms")
  worker:settle("ACK", 1)
  worker:quiet("51 ms")
  like(worker.positions.b.floor, 1)
  fault{kind = "disk-full", nodes = 1, duration = "10 ms"}
  takes("250 ms", "305 ms", producer.gets, producer:offer("a", "x"), "CONFIRM", {status = "OK"}, "1 s")
  logged("topic a: .*disk", 2)
  sleep("60 ms")
  fault{kind = "disk-eio", nodes = 1, duration = "10 ms"}
  local reader = consumer("a", {start = "OLDEST"})
  takes("995 ms", "1055 ms", reader.receives, reader, "x", nil, "2 s")
  logged("cannot read")
end)
