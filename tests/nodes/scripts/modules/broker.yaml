title: Scripts publish and receive beside client programs, under faults
duration: 9 s
nodes:
  count: 3
  program: broker
  config: {durable: "yes", connection_timeout: 1 s,
           topic.jobs.routing: queue, topic.jobs.max_message_size: 1 KiB}
network: {links: "delay 1ms 500us"}
clients:
  - {program: producer, rate: 20/s, stop: 3 s, config: {topics: jobs}}
  - {program: consumer, config: {topics: jobs}}
  - name: scripts
    count: 2
    background: true
    timeout: 3 s
    script: |
      local broker = require "broker"
      local function fails(pattern, ...)
        local ok, message = pcall(...)
        assert(not ok and message:find(pattern), message)
      end
      local topic = "news.c" .. me.index

      do
        local news <close> = broker.subscribe({topic, "other"})
        local cancelled = spawn(news.receive, news)
        sleep("1 ms")
        cancel(cancelled)
        local offset = broker.publish(topic, "one", {priority = 1})
        local message = news:receive("1 s")
        assert(message.data == "one" and message.offset == offset)
        assert(message:nack("10 ms"))
        message = news:receive("1 s")
        assert(message.deliveries == 2 and message:ack())
        fails("still needs", message.ack, message)
        assert(select(2, news:receive("50 ms")) == "timeout")
      end
      fails("a b", broker.publish, "a b", "")
      fails("option levle", broker.publish, topic, "", {levle = "synced"})
      fails("failed", broker.publish, "jobs", ("x"):rep(2000))

      for _ = 1, 2 do
        background(function()
          local jobs = broker.subscribe("jobs", {prefetch = 4})
          while true do
            local message = jobs:receive()
            count("jobs_taken")
            pcall(message.ack, message)
          end
        end)
      end
      load{users = 20, rate = "50/s", duration = "3 s",
           mix = {job = function() broker.publish("jobs", "work") end}}
faults:
  timed:
    - {at: 2 s, kind: crash, nodes: leader, for: 500 ms}
    - {at: 3 s, kind: kill, nodes: "scripts:2"}
expect:
  safety: true
  drained_within: 4 s
  criteria: ["jobs_taken >= 50", "load_job_ok >= 200"]
