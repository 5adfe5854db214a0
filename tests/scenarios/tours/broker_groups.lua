-- SPDX-License-Identifier: Apache-2.0
-- seedbed-broker(7) on topics, groups and acknowledgements, for every kind of topic.
local expect = require "expect"
local wire = require "broker_wire"

local between, has, like, takes = expect.between, expect.has, expect.like, expect.takes
local case, consumer, logged = wire.case, wire.consumer, wire.logged

local function restart()
  if wire.durable then wire.restart() end
end

case("levels and duplicates", {}, function(producer)
  local best = wire.clustered and "MAJORITY" or wire.durable and "SYNCED" or "RECEIVED"
  like(producer:publish("a", "x y"), {level = best, offset = 0})
  producer:offer("a", "y z", {sequence = 2}):gets("CONFIRM", {status = "DUPLICATE", sequence = 2, count = 1})
  producer:gets("CONFIRM", {status = "OK", sequence = 3, count = 1, offset = 2})
  like(wire.topic("a"), {published_total = 3, published_bytes_total = 3, duplicates_total = 1, producers = 1})
  local possible = true
  for _, level in ipairs{"RECEIVED", "WRITTEN", "SYNCED", "MAJORITY"} do
    if possible then
      like(producer:publish("a", "x", {level = level}).level, wire.clustered and level ~= "RECEIVED" and best or level)
    else
      producer:offer("a", "x", {level = level}):refused("UNSUPPORTED", wire.durable and "a cluster" or "not durable")
    end
    possible = possible and level ~= best
  end
end)

case("where a group begins", {["topic.q.routing"] = "queue"}, function(producer)
  producer:publish("a", "0 1")
  producer:publish("a", "2")
  producer:publish("q", "0 1")
  local oldest = consumer("a", {start = "OLDEST"})
  local time = oldest:receives("0 1 2").time
  consumer("a", {start = "OFFSET", offset = 1}):receives("1 2")
  consumer("a", {start = "TIME", time = time}):receives("2")
  local late = {consumer("a"), consumer("a", {start = "NEW"}), consumer("a", {start = "OFFSET", offset = 3}),
                consumer("a", {start = "TIME", time = time + 1}), consumer("a", {name = "g"})}
  producer:publish("a", "3")
  for _, one in ipairs(late) do
    one:receives("3", {offset = 3, tag = 1, sequence = 6, topic = "a"})
    like(one, {missed = 0, existed = 0})
  end
  wire.hello():send("SUBSCRIBE", {body = "a", start = "OFFSET", offset = 5}):dismissed("NOT_FOUND", "its next is 4")
  wire.hello():send("SUBSCRIBE", {body = "a", start = "TIME", time = time + duration("61 s")})
    :dismissed("NOT_FOUND", "future")
  like(consumer("a", {name = "g", start = "OFFSET", offset = 5}).existed, 1)
  consumer("a q", {name = "g", start = "NEW"}):receives("0 1", {topic = "q"})
  consumer("q", {name = "h", start = "NEW"}):quiet()
  like(consumer("q").positions.q, {name = "default", floor = 0})
end)

case("a private group resumes", {}, function(producer)
  producer:publish("a", "0 1 2 3 4 5")
  local epoch = consumer("a").positions.a.epoch
  local function resume(known)
    local self = wire.hello()
    for _, range in ipairs{{2, 1}, {4, 9}, {20, 1}} do
      self:send("POSITION", {topic = "a", epoch = known, floor = 1, offset = range[1], count = range[2]})
    end
    return self:subscribe("a", {start = "OFFSET"})
  end
  resume(epoch):receives("1 3")
  resume(epoch + 1):receives("0 1 2 3 4 5")
  producer:order("PURGE", "a")
  logged("purged it")
  local last = like(resume(epoch), {missed = 2})
  producer:publish("a", "6")
  last:receives("6")
end)

case("members take turns, by priority", {}, function(producer)
  local one, two = consumer("a", {name = "g", count = 3}), consumer("a", {name = "g", count = 3})
  producer:publish("a", "0 1 2 3")
  one:receives("0 1")
  two:receives("2 3")
  producer:publish("a", "4 5 6")
  producer:publish("a", "high", {priority = 9})
  one:receives("4")
  two:receives("5")
  one:send("SETTLE", {tag = 1, count = 2})
  if not wire.durable then one:gets("SETTLED", {count = 2}) end
  one:receives("high 6")
  producer:publish("b", "late", {delay = duration("30 ms")})
  local reader = consumer("b", {start = "OLDEST"})
  takes("15 ms", "30 ms", reader.receives, reader, "late", nil, "1 s")
end)

case("dead letters", {max_deliveries = 2}, function(producer)
  local worker, watcher = consumer("a.b", {name = "g"}), consumer(">", {watch = true})
  producer:publish("a.b", "x y z")
  worker:receives("x y z", {deliveries = 1, last = false})
  watcher:receives("x y z")
  watcher:settle("REJECT", 1, 2)
  for tag = 3, 4 do
    watcher:settle("NACK", tag, 1, 1, "5 ms")
    watcher:receives("z", {deliveries = tag - 1})
  end
  worker:settle("NACK", 1, 1, 1, "15 ms")
  worker:receives("x", {deliveries = 2, last = true, tag = 4})
  worker:settle("REJECT", 2, 2)
  logged("^warning: topic a.b: 2 dead letters from offset 1, now in dead.a.b.g from offset 0$")
  worker:settle("NACK", 1, 9, 1)
  logged("1 dead letter from offset 0, now in dead.a.b.g from offset 2$")
  watcher:quiet("60 ms")
  like(wire.topic("a.b"), {dead_letters_total = 3, redelivered_total = 3})
  like(wire.topic("dead.a.b.g"), {published_total = 3, producers = 0, durable = wire.durable and 1 or 0})
  like(wire.metrics().dead_letters, 3)
  restart()
  like(wire.list("a.b")[2], {name = "g", floor = 3, sequence = 0})
  local reader = consumer("dead.>")
  reader:receives("y z", {sequence = 2})
  reader:receives("x", {sequence = 1})
  reader:settle("REJECT", 1, 3)
  like(wire.metrics(), {dead_letters = 0, topics = 2})
end)

case("a consumer ends while it holds messages", {max_deliveries = 2}, function(producer)
  local function join() return consumer("a", {name = "g", start = "OLDEST"}) end
  producer:publish("a", "x y z")
  local worker = join()
  worker:receives("x y z")
  worker:leave(2)
  worker = join()
  worker:receives("x", {deliveries = 2})
  worker:quiet()
  worker:leave(1)
  worker = join()
  worker:receives("y", {deliveries = 2})
  logged("1 dead letter from offset 0")
  worker:quiet()
  worker:leave(0)
  worker = join()
  worker:receives("y", {deliveries = 2})
  join():receives("z", {deliveries = 1})
  worker:settle("ACK", 1)
end)

case("ack_timeout", {ack_timeout = "100 ms"}, function(producer)
  local worker = consumer("a", {name = "g"})
  producer:publish("a", "x y z")
  worker:receives("x y z")
  worker:quiet("80 ms")
  worker:settle("ACK", 1)
  worker:quiet("80 ms")
  worker:settle("TOUCH", 2)
  takes("95 ms", "155 ms", worker.gets, worker, "EXPIRED", {tag = 3}, "1 s")
  worker:send("RESUME", {tag = 2}):quiet()
  worker:settle("ACK", 2, 2, 0)
  worker:send("RESUME", {tag = 3}):receives("y", {deliveries = 2})
  worker:receives("z", {deliveries = 1})
  worker:quiet("80 ms")
  worker:settle("TOUCH", 5)
  worker:gets("EXPIRED", {tag = 4}, "75 ms")
  logged("^warning: topic a: .* did not acknowledge offset 1 in time")
end)

case("patterns remember groups until they are deleted", {}, function(producer)
  local function groups_of(topic)
    local names = ""
    wire.producer():publish(topic, "x")
    for _, row in ipairs((wire.list(topic))) do names = names .. row.name end
    return names
  end
  local worker = consumer("p.* p.>", {name = "g"})
  producer:order("DELETE", "p.*", "g", "IN_USE")
  consumer("*.b", {name = "h"}):leave()
  like(groups_of("p.a"), "g")
  worker:receives("x")
  producer:order("DELETE", "p.a", "g", "IN_USE")
  worker:leave()
  restart()
  like({groups_of("p.b"), groups_of("p.b.c"), groups_of("p")}, {"gh", "g", ""})
  like(wire.metrics().of("pattern", 'pattern="*.b",group="h"').group, 1)
  local operator = wire.hello{name = "ops"}
  operator:order("DELETE", "p.a", "h", "NOT_FOUND", "no such group")
  operator:order("DELETE", "none", "g", "NOT_FOUND", "no such topic")
  operator:order("DELETE", "p..", "g", "NOT_FOUND", "no such topic")
  operator:order("DELETE", "p.*", "g")
  logged("^warning: topic p.[ab]: .*%(ops%) deleted the group g with a backlog of 1$", 2)
  logged("^info: pattern p.[*>]: .* deleted the group g", 2)
  like(wire.topic("p.a"), {discarded_total = 1, groups = 0, backlog = 0})
  like(groups_of("p.c"), "")
  operator:order("DROP", "p.b")
  logged("^warning: topic p.b: .* deleted it, with a backlog of 1$")
  operator:order("DELETE", "*.b", "h")
  logged("^info: pattern %*.b")
  restart()
  like({groups_of("p.a"), groups_of("p.b"), groups_of("p.b.c")}, {"", "", "g"})
end)

case("a purge and a deletion", {}, function(producer)
  local worker, any = consumer("a", {name = "g", count = 1}), consumer("*", {count = 1})
  local watcher = consumer("a", {watch = true, count = 0})
  producer:publish("a", "x y")
  producer:publish("a", "urgent", {priority = 1})
  producer:publish("a", "late", {delay = duration("1 h")})
  local epoch = worker:receives("x").epoch
  any:receives("x")
  watcher:receives("x y urgent")
  producer:order("PURGE", "a")
  logged("^warning: topic a: .* purged it, with a backlog of 4$")
  worker:quiet()
  like({worker.missed, any.missed, watcher.missed}, {3, 3, 1})
  like(wire.topic("a"), {missed_total = 7, size_bytes = 0, first_offset = 4, next_offset = 4, memory_bytes = 256})
  worker:settle("NACK", 1)
  like(producer:publish("a", "z").offset, 4)
  worker:receives("z")
  watcher:receives("z")
  like(worker.missed, 4)
  producer:order("DROP", "a", nil, "IN_USE")
  producer:order("DROP", "*", nil, "NOT_FOUND")
  producer:order("PURGE", "none", nil, "NOT_FOUND", "no such topic")
  worker:leave()
  producer:publish("b", "other")
  producer:offer("a", "last", {delay = duration("1 h")}):send("DROP", {topic = "a"}):gets("CONFIRM", {status = "OK"})
  producer:gets("DELETED", {status = "OK"}, "100 ms")
  logged("deleted it")
  watcher:gets("FORGET", {topic = "a"})
  any:gets("FORGET", {topic = "a"})
  any:receives("other")
  like(producer:publish("a", "new", {sequence = 1}).offset, 0)
  assert(watcher:receives("new").epoch ~= epoch)
  restart()
  like(wire.list("a"), {{count = 1, size = 7, floor = 0, offset = 1}})
end)

case("retention", {retention_size = "522 B", retention_age = "300 ms", dedup_window = "150 ms",
                   ["topic.q.routing"] = "queue"}, function(producer)
  local worker = consumer("a", {name = "g"})
  consumer("q", {watch = true, count = 0})
  producer:publish("q", "kept")
  for i = 0, 5 do producer:publish("a", tostring(i)) end
  worker:receives("0 1 2 3 4 5")
  worker:settle("ACK", 1)
  worker:settle("ACK", 3, 4)
  sleep("70 ms")
  like(wire.topic("a"), {first_offset = 1, size_bytes = 522, producers = 1})
  local replay = consumer("a", {start = "OFFSET", count = 0})
  replay:receives("1 5")
  like(replay.missed, 4)
  worker:settle("ACK", 2)
  sleep("340 ms")
  like(wire.topic("a"), {first_offset = 6, memory_bytes = 0, producers = 0, missed_total = 4})
  consumer("q"):receives("kept")
end)

case("a full topic blocks", {buffer_size = 2}, function(producer)
  local worker = consumer("a", {name = "g"})
  producer:offer("a", "x y z"):offer("b", "other"):gets("CONFIRM", {count = 2})
  producer:quiet("160 ms")
  like(producer, {why = has("a is full (buffer_size): 2 messages wait for the group g"), pings = 1})
  logged("^warning: the topic a is full")
  like(wire.topic("a").blocked_clients, 1)
  worker:receives("x y")
  worker:send("SETTLE", {tag = 1, count = 1})
  producer:gets("CONFIRM", {topic = "a", offset = 2})
  producer:gets("CONFIRM", {topic = "b"})
end)

case("a full topic drops its oldest messages", {buffer_size = 4, when_full = "drop_oldest", max_message_size = "4 B",
                                                ["topic.q.routing"] = "queue"}, function(producer)
  producer:publish("a", "old old")
  consumer("a", {name = "g"}):leave()
  for topic, first in pairs{a = 2, q = 0} do
    producer:publish(topic, "0 1 2 3")
    producer:publish(topic, "4 5")
    producer:offer(topic, "large"):refused("TOO_LARGE", "has 5 bytes")
    like(wire.list(topic)[1], {floor = first + 2, count = 4, sequence = 4})
  end
  local worker = consumer("a", {name = "g"})
  worker:receives("2 3 4 5")
  like(worker.missed, 2)
end)

case("dead letters wait for room", {["topic.dead.>.buffer_size"] = 1}, function(producer)
  local worker = consumer("a", {name = "g"})
  for tag, message in ipairs{"x", "y"} do
    producer:publish("a", message)
    worker:receives(message)
    worker:settle("REJECT", tag)
  end
  worker:leave()
  sleep("110 ms")
  like(wire.list("a")[2], {floor = 1, sequence = 1})
  logged("is full", "any")
  consumer("dead.a.g", {count = 0}):receives("x y", nil, "70 ms")
  logged("1 dead letter", 2)
end)

case("metrics count each message", {max_message_size = "4 B"}, function()
  local producer, worker = wire.producer('p"1'), wire.hello{name = "c"}:subscribe("a", {name = "g", count = 4})
  consumer("a", {start = "NEW", count = 0}):leave()
  producer:offer("a", "one two 3 four large"):gets("CONFIRM", {count = 4})
  like(producer:refused("TOO_LARGE", "max_message_size"), {sequence = 5, count = 1})
  worker:receives("one two 3 four")
  sleep("10 ms")
  worker:settle("ACK", 1, 3)
  local all = wire.metrics()
  local wait = wire.durable and between(0.004, 0.02) or 0
  local incoming = {published_total = 4, published_bytes_total = 11, duplicates_total = 0, refused_total = 1,
                    confirm_seconds_count = 4, confirm_seconds_sum = wait}
  local outgoing = {delivered_total = 4, delivered_bytes_total = 11, redelivered_total = 0, acknowledged_total = 3,
                    missed_total = 0, backlog = 1, delivery_seconds_count = 4, delivery_seconds_sum = wait,
                    ack_seconds_count = 3, ack_seconds_sum = between(0.03, 0.04)}
  local function connection(name)
    return all.of("connection", all.page:match('connection="%d+",name="' .. name .. '"'))
  end
  like(like(connection("p_1"), incoming), {held = false})
  like(like(connection("c"), outgoing), {held = 1, published_total = false})
  local topic = like(like(all.of("topic", 'topic="a"'), incoming), outgoing)
  local cached = wire.durable and not wire.clustered and 27 or 0
  like(topic, {groups = 1, size_bytes = 283, memory_bytes = 539 - cached, damaged_total = 0,
               files = cached > 0 and 1 or 0, disk_bytes = cached > 0 and between(300, 1000) or 0})
  like(all.of("group", 'topic="a",group="g"'), {members = 1, offset = 3, backlog = 1})
  like(all, {serving = 1, topics = 1, clients = 3, memory_bytes = 539 - cached, cache_bytes = cached,
             files = wire.durable and between(2, 9) or 0,
             disk_bytes = wire.durable and between(topic.disk_bytes + 1, 20000) or 0})
  consumer("a")
  local later = like(wire.metrics(), {connections_total = all.connections_total + 2})
  assert(not later.page:find('group=""', 1, true) and not later.page:find("(patterns)", 1, true))
end)

case("dropping goes on, behind retained and acknowledged messages", {buffer_size = 4, when_full = "drop_oldest",
                                                                     ["topic.q.routing"] = "queue"}, function(producer)
  for _ = 1, 5 do producer:publish("q", "x y") end
  like(wire.list("q"), {{floor = 6, count = 4}})
  local worker = consumer("a", {name = "g"})
  producer:publish("a", "0 1 2 3")
  worker:receives("0 1 2 3")
  worker:settle("ACK", 1)
  worker:settle("ACK", 4)
  worker:leave(0)
  producer:publish("a", "4 5")
  producer:offer("a", "6 7")
  sleep("20 ms")
  worker = consumer("a", {name = "g"})
  worker:receives("4 5 6 7")
  like(worker.missed, 2)
end)

case("after a time-out, a last delivery goes out alone if the next message was held", {
  ack_timeout = "30 ms", max_deliveries = 2}, function(producer)
  for held, messages in ipairs{"x", "x y"} do
    local topic = "t" .. held
    local worker = consumer(topic, {name = "g"})
    producer:publish(topic, messages)
    worker:receives(messages)
    worker:gets("EXPIRED", {tag = held}, "90 ms")
    logged("did not acknowledge offset 0")
    producer:publish(topic, "z")
    worker:send("RESUME", {tag = held}):receives("x", {last = true})
    if held == 2 then
      worker:quiet()
      worker:send("SETTLE", {tag = 3, count = 1})
      if not wire.durable then worker:gets("SETTLED") end
    end
    worker:receives(held == 2 and "y z" or "z", {deliveries = 1})
    if held == 2 and wire.durable then worker:gets("SETTLED") end
    worker:leave(0)
  end
end)

case("spill passes buffer_size, except in a cluster", {buffer_size = 2, when_full = "spill"}, function(producer)
  consumer("a", {name = "g"}):leave()
  producer:publish("a", "0 1")
  producer:offer("a", "2 3"):gets(wire.clustered and "missing" or "CONFIRM")
  logged("is full", wire.clustered and 1 or 0)
  consumer("a", {name = "g", count = 0}):receives("0 1 2 3")
end)

case("a watcher loses nothing while a group is as far behind", {buffer_size = 2, when_full = "reject"},
     function(producer)
  local early = consumer("a", {watch = true})
  consumer("a", {name = "g"})
  local late = consumer("a", {watch = true})
  producer:publish("a", "0 1")
  producer:offer("a", "2"):refused("FULL", "the group g")
  logged("is full")
  like({early.missed, late.missed}, {0, 0})
  producer:order("DELETE", "a", "g", "IN_USE")
end)
