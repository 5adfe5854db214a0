-- SPDX-License-Identifier: Apache-2.0
-- Work that takes several steps must be done completely, once, and without a pause.
local expect = require "expect"
local wire = require "broker_wire"

local like, TOPICS = expect.like, 700

wire.durable = false
wire.find_leader()
wire.case("many topics", {}, function(producer)
  local function make(first, last)
    for i = first, last do producer:offer(("t.%03d"):format(i), "x") end
    for _ = first, last do producer:gets("CONFIRM", {status = "OK"}, "1 ms") end
  end
  make(1, 100)
  local pages = {spawn(wire.metrics), spawn(wire.metrics)}
  for _, page in ipairs(pages) do
    like(like(await(page, "5 ms"), {topics = 100}).of("topic", 'topic="t.100"').published_total, 1)
  end
  make(101, TOPICS)

  local worker, seen = expect.takes(0, "2 ms", wire.consumer, "t.*", {name = "g", start = "OLDEST", count = TOPICS}), {}
  for _ = 1, TOPICS do
    local topic = worker:gets("DELIVER", nil, "1 ms").topic
    assert(not seen[topic], topic)
    seen[topic] = true
  end
  worker:leave()
  wire.configure{durable = "yes", max_message_size = "1 B"}
  producer:offer("t.700", "xx"):refused("TOO_LARGE", "max_message_size")
  wire.logged("^reload: 2 changed, %d+ kept")
  wire.logged("^reload: 0 changed", "any")
  wire.logged("^warning: further topics that become durable only after a restart: %d%d$", 2)

  local rows, count = wire.list("t.*")
  like({#rows, count}, {2 * TOPICS, expect.between(2, 10)})
  for i, row in ipairs(rows) do
    assert(row.topic == ("t.%03d"):format((i + 1) // 2) and row.deliveries == 0 and row.sequence == 1, i)
  end
  expect.takes(0, "6 ms", producer.order, producer, "DELETE", "t.*", "g")
  wire.logged("deleted the group g", TOPICS + 1)
end)

-- The scenario bounds the number of steps: an acknowledgement must cause no work in other groups.
wire.case("many groups", {}, function(producer)
  for i = 1, 80 do wire.consumer("a", {name = "g" .. i}):leave() end
  local worker = wire.consumer("a", {name = "g1", count = 120})
  producer:publish("a", ("x "):rep(120))
  worker:receives(("x "):rep(120), nil, "1 ms")
  for tag = 1, 120 do worker:settle("ACK", tag) end
  local rows = wire.list()
  like({#rows, rows[2], rows[81]}, {81, {name = "g1", sequence = 0}, {sequence = 120}})
end)

wire.case("many durable groups", {durable = "yes"}, function(producer)
  for i = 1, 40 do wire.consumer("t.*", {name = "g" .. i}):leave() end
  for i = 1, 40 do producer:publish("t." .. i, "x") end
  wire.restart("stop")
  wire.consumer("t.*", {name = "g40"}):receives(("x "):rep(40), nil, "1 ms")
  like(wire.list("t.40")[41], {sequence = 1})
end)

-- A tick looks at only some of the idle topics, but at each one that has a delayed message.
wire.case("idle topics delay no other", {}, function(producer)
  for i = 1, 400 do producer:offer("idle." .. i, "x") end
  for _ = 1, 400 do producer:gets("CONFIRM") end
  local reader = wire.consumer("a", {count = 0})
  for _ = 1, 2 do
    producer:publish("a", "late", {delay = duration("60 ms")})
    expect.takes("59 ms", "112 ms", reader.receives, reader, "late", nil, "1 s")
  end
end)
