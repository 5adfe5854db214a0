-- SPDX-License-Identifier: Apache-2.0
-- seedbed-broker(7) on connections, limits and topics in memory.
local expect = require "expect"
local http = require "http"
local wire = require "broker_wire"

local between, has, like, takes = expect.between, expect.has, expect.like, expect.takes
local case, consumer, logged = wire.case, wire.consumer, wire.logged

wire.durable = false
wire.find_leader()
require "broker_groups"

case("mistakes end a connection", {}, function()
  wire.connect():send("PING"):dismissed("INVALID", "expected HELLO first")
  for bytes, wanted in pairs{["\0\0\0\1\8"] = {"INVALID", "malformed"}, ["\0\1\0\0"] = {"TOO_LARGE", "too large"}} do
    local self = wire.hello()
    self.stream:write(bytes)
    self:dismissed(table.unpack(wanted))
  end
  for _, row in ipairs{
    {"only once", "HELLO"}, {"unknown", "WELCOME"}, {"only a producer", "PUBLISH"}, {"no subscription", "CREDIT"},
    {"a pattern", "LIST", {topic = "a..b"}}, {"1 to 64 patterns", "SUBSCRIBE"},
    {"1 to 64 patterns", "SUBSCRIBE", {body = ("a "):rep(64) .. "a"}}, {"a pattern", "SUBSCRIBE", {body = ">.a b"}},
    {"a pattern", "SUBSCRIBE", {body = "a b*"}}, {"letters", "SUBSCRIBE", {body = "a", name = "g.h"}},
    {"letters", "SUBSCRIBE", {body = "a", name = ("g"):rep(65)}}, {"start", "SUBSCRIBE", {body = "a", start = 5}},
    {"watches", "SUBSCRIBE", {body = "a", name = "g", watch = true}}} do
    wire.hello():send(row[2], row[3]):dismissed("INVALID", row[1])
  end
  for _, row in ipairs{{"sequence", {sequence = 0}}, {"sequence", {sequence = -1}}, {"level", {level = 5}},
                       {"priority", {priority = 10}}} do
    wire.producer():offer("a", "x", row[2]):dismissed("INVALID", row[1])
  end
  wire.producer():offer("a", ""):dismissed("INVALID", "frames")
  wire.producer():send("PUBLISH", {count = 2, sequence = 1, body = wire.frames("x")}):dismissed("INVALID", "frames")
  wire.producer():send("SUBSCRIBE", {body = "a"}):dismissed("INVALID", "of its own")
  consumer("a"):send("POSITION"):dismissed("INVALID", "of its own")
  consumer("a"):send("SETTLE", {action = 4}):dismissed("INVALID", "action")
end)

-- Returns a message of seedbed-tlv(3) with one empty item.
local function typed(kind, sequence, time)
  local head = ("<I4BBBBI8I8I4"):pack(0xdeadbeef, 2, 1, 1, 0, sequence or 1, time or 0, 2)
  local item, crc = string.char(kind, 0), 0xffffffff
  for _, byte in ipairs{(head .. item):byte(1, -1)} do
    crc = crc ~ byte
    for _ = 1, 8 do crc = crc >> 1 ~ (crc & 1) * 0xedb88320 end
  end
  return head .. ("<I4"):pack(crc ~ 0xffffffff) .. item
end

case("the policy security", {["topic.a.validation"] = "security", production_limits = "yes",
                             when_full = "drop_oldest"}, function(producer)
  local function numbered(sequence) return typed(39, sequence, producer.welcome.time) end
  producer:publish("a", {numbered(1), numbered(2)})
  logged("^audit: topic a: .* sequence 1 to 2: accepted at offset 0$")
  producer:offer("a", {numbered(2)}, {sequence = 2}):gets("CONFIRM", {status = "DUPLICATE"})
  logged("^audit: .* 2 to 2: duplicate$")
  producer:publish("b", {numbered(40)})
  producer:publish("a", {numbered(80)})
  for _, sequence in ipairs{80, 150} do producer:offer("a", {numbered(sequence)}):refused("INVALID", "valid TLV") end
  logged("^audit", 3)
end)

case("names and types select topics", {["topic.signals.validation"] = "performance",
                                       ["topic.system.validation"] = "none"}, function(producer)
  for _, name in ipairs{"a.", "*", "a b", ("a"):rep(129)} do
    like(producer:offer(name, "x y"):refused("INVALID", "bad name").count, 2)
  end
  producer:offer("dead.a", "x"):refused("INVALID", "only for dead letters")
  producer:publish(("a"):rep(125) .. "_-9", "x")
  producer:offer("", {typed(39), typed(39), typed(119), "x"}):offer("a", "ignored")
  producer:gets("CONFIRM", {topic = "signals", count = 2})
  producer:gets("CONFIRM", {topic = "system", count = 1})
  producer:refused("INVALID", "no TLV type")
  producer:offer("execution", "x y", {sequence = 70}):refused("INVALID", "only valid TLV")
  logged("^audit: topic execution: .* sequence 70 to 70: refused")
end)

case("newer connections replace older ones", {}, function()
  local old = wire.hello{instance = 7, round = 1, producer = 5}
  local new = wire.hello{instance = 7, round = 2, producer = 5}
  old:gets("closed")
  wire.connect():send("HELLO", {instance = 7, round = 1}):gets("closed")
  new:publish("a", "x")
  wire.hello{instance = 8, producer = 5}:offer("a", "x"):gets("CONFIRM", {status = "DUPLICATE"})
  new:dismissed("FENCED", "same name")
end)

case("silent clients", {connection_timeout = "600 ms", consumer_window = "512 B"}, function(producer)
  like(producer.welcome, {timeout = duration("600 ms"), silence = duration("600 ms"), size = 512, epoch = 0})
  local mute, slow = wire.connect(), assert(connect(1, nil, http.CHANNEL))
  slow:write("GET /hea")
  sleep("300 ms")
  mute.stream:write("\0")
  producer:send("PING")
  takes("290 ms", "355 ms", mute.gets, mute, "closed", nil, "1 s")
  like(http.read(slow, "60 ms").status, 408)
  takes("200 ms", "355 ms", producer.dismissed, producer, "UNAVAILABLE", "silent", "1 s")
  like(producer.pings, between(4, 9))
end)

case("a blocked producer is not blamed for its silence", {connection_timeout = "300 ms", buffer_size = 1,
                                                          routing = "queue"}, function(producer)
  producer:offer("a", "x y"):gets("CONFIRM")
  producer:quiet("500 ms")
  logged("is full")
  local worker = consumer("a", {count = 0})
  worker:receives("x y")
  worker:leave()
  producer:gets("CONFIRM")
  takes("295 ms", "355 ms", producer.dismissed, producer, "UNAVAILABLE", "silent", "1 s")
end)

case("HTTP", {}, function()
  like(http.get(1, "/health"), {status = 200, body = "ok\n"})
  like({http.get(1, "/").status, http.post(1, "/health", "").status}, {404, 400})
  for request, answer in pairs{["HEAD /health HTTP/1.1"] = "^HTTP/1.1 200 OK.*\r\n\r\n$",
                               ["\r\nGET /health HTTP/1.1"] = "\r\nok\n$", ["GET"] = "^HTTP/1.1 400"} do
    local stream <close> = assert(connect(1, nil, 6))
    stream:write(request .. "\r\nHost: a\r\n\r\n")
    assert(stream:read(nil, "10 ms"):find(answer), request)
    like(select(2, stream:read(nil, "10 ms")), "closed")
  end
end)

case("limits of clients, topics and groups", {max_connections = 2}, function(producer)
  wire.hello()
  wire.connect():send("HELLO"):dismissed("LIMIT", "max_connections is 2")
  like(wire.metrics().refused_clients_total, 1)
  wire.configure{auto_create_topics = "no", ["topic.a.*.routing"] = "queue", max_groups = 1, max_topics = 1}
  producer:offer("b", "x"):refused("NOT_FOUND", "auto_create_topics")
  consumer("dead.b.g")
  consumer("a.a", {name = "g"})
  consumer("a.a", {name = "g"})
  consumer("a.a", {watch = true})
  wire.hello():send("SUBSCRIBE", {body = "a.a", name = "h"}):dismissed("NOT_FOUND", "max_groups is 1")
  producer:offer("a.b", "x"):refused("NOT_FOUND", "max_topics is 1")
  for _, name in ipairs{"g", "g", "h"} do consumer("x.*", {name = name}):leave() end
  logged("^warning: pattern x.%*: the group h .* max_groups$")
  consumer("y.*", {name = "g"})
  logged("^warning: pattern y.%*: the group g .* max_topics$")
  producer:order("DELETE", "x.*", "g")
  logged("^info: pattern")
end)

case("limits of bytes", {when_full = "reject", routing = "queue", memory_limit = "16 KiB",
                         ["topic.a.buffer_bytes"] = "4 KiB", ["topic.c.buffer_size"] = 1}, function(producer)
  local kibibyte = ("x"):rep(1024 - 256 - 4)
  for _, row in ipairs{{"a", 4, "buffer_bytes"}, {"c", 1, "buffer_size"}, {"b", 11, "memory_limit"},
                       {"d", 2, "memory_limit"}} do
    for _ = 1, row[2] do producer:publish(row[1], kibibyte) end
    for _ = 1, 2 do
      producer:offer(row[1], "x"):refused("FULL", ("(%s): %d messages wait for its first"):format(row[3], row[2]))
    end
    logged("is full")
  end
  consumer("b", {count = 0})
  like(wire.metrics().memory_bytes, between(8192, 12288))
  producer:publish("b", "x")
end)

case("dropping by bytes", {when_full = "drop_oldest", routing = "queue", buffer_bytes = "4 KiB"}, function(producer)
  for _, size in ipairs{1024, 1024, 1024, 2048, 300} do producer:publish("a", ("x"):rep(size - 256 - 4)) end
  like(wire.list(), {{floor = 2, count = 3}})
end)

case("delayed messages make no consumer slow", {buffer_size = 8, slow_consumer_timeout = "50 ms"}, function(producer)
  local reader = consumer("a", {count = 0})
  producer:publish("a", "0 1 2 3 4 5 6 7", {delay = duration("200 ms")})
  consumer("a", {count = 0})
  producer:offer("a", "8")
  reader:receives("0 1 2 3 4 5 6 7 8", nil, "210 ms")
  logged("is full")
end)

case("slow consumers", {buffer_size = 8, slow_consumer_timeout = "100 ms"}, function(producer)
  local eight = "0 1 2 3 4 5 6 7"
  local watcher = consumer("w", {watch = true, count = 1})
  producer:publish("w", eight)
  producer:publish("w", "8")
  like(watcher.missed, 1)
  logged("^warning: topic w: .* is 8 messages behind")
  local slow = consumer("a", {count = 1})
  producer:publish("a", eight)
  producer:offer("a", "8"):quiet("250 ms")
  like(producer.why, has("a consumer without a group"))
  consumer("a", {count = 0})
  takes("95 ms", "155 ms", producer.gets, producer, "CONFIRM", nil, "1 s")
  for _ = 1, 3 do producer:publish("a", "x") end
  like(slow.missed, 3)
  logged("^warning: topic a: .* is 8 messages behind")
  for tag = 1, 9 do
    slow:gets("DELIVER")
    slow:settle("ACK", tag)
  end
  producer:publish("a", eight)
  takes("95 ms", "155 ms", producer.gets, producer:offer("a", "x"), "CONFIRM", nil, "1 s")
  logged("^warning: topic a: .* is 8 messages behind")
  consumer("b", {count = 0})
  consumer("b", {name = "g"})
  slow = consumer("b", {count = 1})
  producer:publish("b", eight)
  producer:offer("b", "x"):quiet("250 ms")
  like(slow.missed, 0)
  producer.stream:close()
  wire.configure{}
  logged("is full", 2)
end)

case("spilled messages", {buffer_size = 2, when_full = "spill", routing = "queue", cache_size = "0 B",
                          retention_size = "0 B"}, function(producer)
  producer:publish("a", "0 1")
  like(wire.topic("a").files, 0)
  producer:publish("a", "2 3")
  sleep("60 ms")
  like(wire.topic("a"), {files = 1, memory_bytes = 3 * 256 + 10})
  consumer("a", {count = 0}):receives("0 1 2 3")
  sleep("60 ms")
  like(wire.topic("a").files, 0)
end)

case("a stop waits for consumers", {drain_timeout = "200 ms"}, function(producer)
  for _, finishes in ipairs{true, false} do
    local worker = consumer("a", {name = "g", count = 1})
    producer:publish("a", "x y")
    worker:receives("x")
    fault{kind = "stop", nodes = 1, duration = "1 ms"}
    producer:offer("a", "z"):quiet()
    like(http.get(1, "/health"), {status = 503, body = has("stopping")})
    wire.connect():send("HELLO"):gets("BYE", {status = "UNAVAILABLE", body = has("stopping")})
    worker:settle("ACK", 1)
    worker:receives("y")
    if finishes then
      worker:settle("ACK", 2)
      worker:quiet()
    end
    worker:send("CREDIT", {size = 1000})
    if not finishes then worker:quiet("170 ms") end
    worker:gets("BYE", {status = "UNAVAILABLE"}, finishes and "2 ms" or "70 ms")
    logged("^warning: topic a is not durable: dropped a backlog of 1$", finishes and 0 or 1)
    sleep("5 ms")
    producer = wire.producer()
  end
end)

case("a clock that was ahead", {retention_age = "300 ms", dedup_window = "150 ms"}, function(producer)
  fault{kind = "clock-step", nodes = 1, amount = "1 h"}
  producer:publish("a", "future")
  producer:publish("b", "future")
  fault{kind = "clock-step", nodes = 1, amount = "-1 h"}
  local reader = consumer("a", {count = 0})
  wire.producer():publish("a", "present")
  local time = reader:receives("present").time
  like(time - reader.welcome.time, between(0, "10 ms"))
  consumer("a", {start = "TIME", time = time - duration("10 ms"), count = 0}):receives("future present")
  consumer("a", {start = "TIME", time = time + 1}):quiet("220 ms")
  like(wire.topic("b"), {first_offset = 0, producers = 1})
  sleep("400 ms")
  like(wire.metrics().memory_bytes, 0)
end)

case("idle topics end", {max_topics = 5, connection_timeout = "5 min", dedup_window = "1 s", retention_age = "1 s",
                         ["topic.queue.routing"] = "queue"}, function(producer)
  local any = consumer("t.*", {count = 0})
  consumer("named")
  consumer("group", {name = "g"}):leave()
  for _, name in ipairs{"queue", "t.a", "t.b", "t.a"} do producer:publish(name, "x") end
  any:receives("x x x")
  sleep("9.9 s")
  producer:offer("t.c", "x"):refused("NOT_FOUND", "max_topics")
  sleep("0.2 s")
  producer:publish("t.c", "x")
  logged("^info: removed the idle topic t.b,")
  any:gets("FORGET", {topic = "t.b"})
  any:receives("x")
  takes("49.8 s", "50 s", any.gets, any, "FORGET", {topic = "t.a"}, "1 min")
  like(wire.metrics().topics, 4)
end)

case("a topic logs one time-out a minute", {ack_timeout = "10 ms"}, function(producer)
  local worker = consumer("a", {name = "g"})
  producer:publish("a", "x")
  for tag = 1, 3 do
    worker:receives("x", {deliveries = tag})
    worker:gets("EXPIRED", {tag = tag}, "65 ms")
    worker:send("RESUME", {tag = tag})
  end
  logged("did not acknowledge")
end)

case("a stop does not wait for idle or absent consumers", {}, function(producer)
  consumer("a", {name = "g"}):leave()
  producer:publish("a", "x")
  local idle = consumer("b")
  fault{kind = "stop", nodes = 1, duration = "1 ms"}
  idle:gets("BYE", {status = "UNAVAILABLE"}, "2 ms")
  logged("dropped a backlog of 1$")
  sleep("5 ms")
end)
