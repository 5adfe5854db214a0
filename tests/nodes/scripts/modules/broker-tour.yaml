title: Each option of the module broker, and the time that its calls take
duration: 10 s
nodes:
  count: 1
  program: broker
  config: {durable: "yes", topic.jobs.routing: queue}
network: {links: delay 1ms}
disk: {sync: 20 us, jitter: "0"}
clients:
  - start: 1 s
    script: |
      local broker = require "broker"
      local function fails(pattern, ...)
        local ok, message = pcall(...)
        assert(not ok and message:find(pattern), message)
      end
      local function trips(most, f, ...)
        local before, result = now(), f(...)
        assert(now() - before < most * duration("2.2 ms"), now() - before)
        return result
      end
      local function takes(subscription, data, limit)
        local message = subscription:receive(limit or "5 ms")
        assert((message and message.data) == data, message and message.data)
        return message
      end

      if me.incarnation == 2 then -- The broker must not take this message for a repeated one.
        local again <close> = broker.subscribe("a", {acks = false, from = "new"})
        broker.publish("a", "again")
        takes(again, "again")
        for _ = 2, 254 do broker.subscribe("c", {acks = false}):close() end
        fails("subscribe 254 times", broker.subscribe, "c")
        return count("finished")
      end

      fails("expected 1 to", broker.subscribe, {})
      fails('found "a b"', broker.subscribe, "a", {group = "a b"})
      fails("expected the name", broker.publish, nil, "")
      for _, wrong in ipairs{-1, 0.5, 1000001} do fails("prefetch: expected", broker.subscribe, "a", {prefetch = wrong}) end
      local both = trips(3, broker.subscribe, {"a", "b"}, {group = "g", prefetch = 1000000})
      local first = trips(4, broker.publish, "a", "one")
      assert(trips(1, broker.publish, "a", "two") == first + 1)
      local message = takes(both, "one")
      assert(message.topic == "a" and message.offset == first and message.deliveries == 1 and message.missed == 0)
      assert(trips(1, message.ack, message))
      assert(takes(both, "two"):nack("50 ms"))
      takes(both, nil, "40 ms")
      assert(takes(both, "two", "20 ms"):nack())
      assert(takes(both, "two"):reject())
      broker.publish("b", "three")
      assert(takes(both, "three"):ack())

      -- A group keeps its place, and the messages that a member has not acknowledged.
      broker.publish("a", "four")
      message = takes(both, "four")
      both:close()
      assert(not message:ack())
      fails("closed", both.receive, both, "10 ms")
      assert(takes(broker.subscribe("a", {group = "g"}), "four"):ack())

      local jobs = broker.subscribe("jobs", {prefetch = 1})
      broker.publish("jobs", "late", {delay = "50 ms", priority = 1})
      takes(jobs, nil, "40 ms")
      message = takes(jobs, "late", "20 ms")
      broker.publish("jobs", "next")
      takes(jobs, nil)
      assert(message.priority == 1 and message:ack())
      message = takes(jobs, "next")

      -- Connections come back by themselves, also if nothing has closed their streams.
      local crash = fault{kind = "crash", nodes = 1}
      fails("timeout", broker.subscribe, "a", {timeout = "10 ms"})
      crash:heal()
      assert(takes(jobs, message.data, "3 s"):ack())
      broker.publish("b", "back", {timeout = "3 s"})
      fault{kind = "kill", nodes = me.id, duration = "10 ms"}
      sleep("1 s")
expect:
  safety: true
  criteria: [finished >= 1]
