# A client speaks the broker's protocol by hand, and makes mistakes. The broker must refuse
# each one with the right status, store none of its messages, and serve the others meanwhile.

title: A broker that gets wrong requests
duration: 30 s
end_when: [clients]

nodes:
  count: {choose: [1, 3]}
  program: broker
  config: {connection_timeout: 1 s, durable: "yes", max_groups: 2}

network: {links: delay 1ms 500us, stream: {datagrams: false}}

clients:
  # The broker's own checks cannot follow a script, so this one judges.
  - script: |
      local broker = require "broker"
      local first = broker.subscribe("events", {group = "first", acks = false, timeout = "5 s"})
      local second = broker.subscribe("events", {group = "second", timeout = "5 s"})
      first:close()
      for number = 1, 20 do
        broker.publish("events", tostring(number), {timeout = "10 s"})
        repeat
          local message = assert(second:receive("10 s"), "a confirmed message is not delivered")
          assert(tonumber(message.data), "a refused message is delivered")
          pcall(message.ack, message)
        until tonumber(message.data) == number
        sleep("200 ms")
      end
      count("served")
  - script: |
      local protobuf = require "protobuf"
      local BROKER, PACKET = 6, "seedbed.broker.Packet"
      local frame = string.pack("<s4", "a message")

      local function publish(fields)
        local packet = {kind = "PUBLISH", topic = "events", count = 1, sequence = 1, body = frame}
        for name, value in pairs(fields) do packet[name] = value end
        return packet
      end

      -- A request, and the status of its answer.
      local mistakes = {
        {publish{count = 2}, "INVALID"},
        {publish{sequence = 0}, "INVALID"},
        {publish{priority = 10}, "INVALID"},
        {publish{topic = "events.*"}, "INVALID"},
        {publish{topic = "dead.events"}, "INVALID"},
        {publish{topic = ""}, "INVALID"},
        {{kind = "SUBSCRIBE", body = ""}, "INVALID"},
        {{kind = "SUBSCRIBE", body = "events", name = "first", watch = true}, "INVALID"},
        {{kind = "SUBSCRIBE", body = "events", start = "TIME", time = math.maxinteger}, "NOT_FOUND"},
        {{kind = "SUBSCRIBE", body = "events", start = "OFFSET", offset = 1000000}, "NOT_FOUND"},
        {{kind = "SUBSCRIBE", body = "unused", start = "OFFSET", offset = 1}, "NOT_FOUND"},
        {{kind = "SUBSCRIBE", body = "events", name = "third"}, "NOT_FOUND"},
        -- A pattern remembers at most max_groups groups, but serves more.
        {{kind = "SUBSCRIBE", body = "other.*", name = "a"}, "OK"},
        {{kind = "SUBSCRIBE", body = "other.*", name = "b"}, "OK"},
        {{kind = "SUBSCRIBE", body = "other.*", name = "c"}, "OK"},
        {{kind = "DELETE", topic = "events", name = "unknown"}, "NOT_FOUND"},
        {{kind = "LIST", topic = "events..x"}, "INVALID"},
        {{kind = "DELETE", topic = "events..x", name = "first"}, "NOT_FOUND"},
        {{kind = "PURGE", topic = "events.*"}, "NOT_FOUND"},
        {{kind = "DROP", topic = "*"}, "NOT_FOUND"},
        {{kind = "CREDIT", size = 1}, "INVALID"},
        {{kind = "SETTLE", tag = 1, count = 1}, "INVALID"},
        {{kind = "WELCOME"}, "INVALID"},
        {{kind = "HELLO"}, "INVALID"},
      }

      -- Returns the status of the answer, or nil if `node` does not serve now.
      local function ask(node, request, round)
        local stream <close> = connect(node, "200 ms", BROKER)
        local function call(packet)
          local bytes = stream and stream:send(protobuf.encode(PACKET, packet)) and stream:receive("300 ms")
          return bytes and protobuf.decode(PACKET, bytes) or {kind = "PING"}
        end
        local hello = {kind = "HELLO", instance = round, producer = request.kind == "PUBLISH" and round or 0}
        local answer = call(hello).kind == "WELCOME" and call(request)
        if answer and answer.kind ~= "PING" and answer.status ~= "NOT_LEADER" and answer.status ~= "UNAVAILABLE" then
          return answer.status
        end
      end

      count("refused", 0)
      background(function()
        sleep("1500 ms")
        for round = 1, math.maxinteger do
          local which = math.random(#mistakes)
          local request, wanted = table.unpack(mistakes[which])
          local status = ask(choose(nodes), request, round)
          assert(status == nil or status == wanted, ("mistake %d got %s, not %s"):format(which, status, wanted))
          count("refused", status and status ~= "OK" and 1 or 0)
          sleep("5..50 ms")
        end
      end)
      sleep("7 s")

faults:
  start: 1500 ms
  stop: 3 s
  nemesis: [kill, partition, slow-disk]
  swarm: {on: 50%}

expect: {criteria: [refused >= 1, served >= 1]}
