# A full disk and a kill lose messages that the broker has confirmed as written. The last producer
# misses its confirmations, and sends again. Its messages get lower offsets, and later ones take
# the old offsets. The SYNC of a new copy promises nothing about the old offset.
duration: "5 s"
nodes: {count: 1, program: broker, config: {durable: "yes"}}
network: {stream: {retry: "20 ms", reset: "100 ms"}}
# The first message begins a SYNC. The others are confirmed when it ends, at about 1200 ms.
disk: {sync: "200 ms"}
clients:
  - {program: producer, config: {topics: jobs, level: written}, rate: "200/s", start: "1 s", stop: "1100 ms"}
  - {name: deaf, program: producer, config: {topics: jobs, level: written}, rate: "100/s", start: "1110 ms", stop: "1170 ms"}
  # A write fails, and with it all that was not synced.
  - {program: producer, config: {topics: jobs, level: written}, rate: "100/s", start: "1250 ms", stop: "1280 ms"}
  - {program: producer, config: {topics: jobs}, rate: "200/s", start: "3500 ms", stop: "3800 ms"}
  - {program: consumer, config: {topics: jobs}}
faults:
  timed:
    - {at: "1180 ms", kind: partition-one-way, nodes: n1, to: deaf, for: "500 ms"}
    - {at: "1250 ms", kind: disk-full, nodes: n1, for: "60 ms"}
    - {at: "1300 ms", kind: kill, nodes: n1, for: "20 ms"}
expect:
  script: |
    local OK, DEAF = 0, 3
    local highest, killed, moved = 0, false, false
    on("node.stop", function() killed = true end)
    on("message.outcome", function(outcome, client)
      if outcome.status ~= OK then return end
      if not killed then
        highest = math.max(highest, outcome.offset)
      elseif client == DEAF then
        moved = moved or outcome.offset < highest
      elseif moved and outcome.offset > highest then
        count("reached")
      end
    end)
  criteria: [reached >= 1]
