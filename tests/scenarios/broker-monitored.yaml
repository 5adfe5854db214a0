# A monitor reads /metrics and /health of the brokers, also while they start or lose their leader.
# Each page must agree with itself, and the last one with what the client has seen.

title: A broker that a monitor reads under faults
duration: 30 s
end_when: [clients]

nodes:
  count: {choose: [1, 3]}
  program: broker
  config: {connection_timeout: 1 s, durable: "yes"}

network: {links: delay 1ms 500us, stream: {datagrams: false}}

clients:
  - timeout: 5 s  # an acknowledgement waits for the disk, which a fault slows by seconds
    script: |
      local broker, http = require "broker", require "http"
      local TOPIC, GROUP = '{topic="events.paid"}', '{topic="events.paid",group="billing"}'

      -- Returns the values of the node's page by series, or nil if it does not answer.
      local function scrape(node)
        local answered, response = pcall(http.get, node, "/metrics", {limit = "300 ms"})
        if not answered then return nil end
        assert(response.status == 200, "/metrics fails")
        local page, topics = {}, 0
        for line in response.body:gmatch("[^\n]+") do
          if line:sub(1, 1) ~= "#" then
            local series, value = line:match("^seedbed_broker_(.+) ([%d.]+)$")
            assert(series, "a line is no sample: " .. line)
            assert(page[series] == nil, "a series comes twice: " .. series)
            page[series] = tonumber(value)
            topics = topics + (series:find("^topic_durable") and 1 or 0)
          end
        end
        assert(page.topics == topics, "the page lacks a topic that it counts")
        count("pages")
        return page
      end

      count("pages", 0)
      background(function()
        while true do
          scrape(choose(nodes))
          sleep("5..300 ms")
        end
      end)

      local billing = broker.subscribe("events.*", {group = "billing", from = "oldest", timeout = "5 s"})
      for number = 1, 20 do
        local offset = broker.publish("events.paid", tostring(number), {timeout = "10 s"})
        repeat
          local message = assert(billing:receive("10 s"), "a confirmed message is not delivered")
          assert(tonumber(message.data) < number or offset == -1 or offset == message.offset, "the offset is wrong")
          message:ack()
        until tonumber(message.data) == number
        sleep("200 ms")
      end

      -- The faults are over. Messages whose acknowledgement was lost come again.
      for message in function() return billing:receive("2 s") end do message:ack() end
      -- These stay unacknowledged.
      for _ = 1, 3 do broker.publish("events.paid", "more", {timeout = "10 s"}) end
      for _, node in ipairs(nodes) do
        assert(http.get(node, "/health").status == 200, "a node is not healthy after the faults")
        local page = assert(scrape(node), "a node does not answer after the faults")
        if page.serving == 1 then
          assert(page["topic_next_offset" .. TOPIC] == 23, "next_offset is wrong")
          assert(page["group_backlog" .. GROUP] == 3, "the group's backlog is wrong")
          count("serving")
        end
      end

faults:
  start: 1500 ms
  stop: 3 s
  nemesis: [kill, partition, slow-disk]
  swarm: {on: 50%}

expect: {criteria: [pages >= 1, serving >= 1]}
