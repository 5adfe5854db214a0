# A power loss takes the mark behind confirmed batches, so the broker writes them again,
# with the topic's earlier end. A full disk delays that until a producer has sent one of them again.
duration: 2 s
nodes: {count: 1, program: broker, config: {durable: yes}}
network: {stream: {retry: 20 ms, reset: 100 ms}}
disk: {sync: 100 ms}
clients:
  # The last batches of both producers share a sync.
  - {program: producer, rate: 200/s, start: 500 ms, stop: 540 ms, config: {topics: a}}
  - {name: deaf, program: producer, rate: 200/s, start: 550 ms, stop: 590 ms, config: {topics: a, level: received, backoff: 50 ms}}
  - {program: consumer, start: 1500 ms, config: {topics: a, from: oldest, backoff: 50 ms}}
faults:
  timed:
    - {at: 560 ms, kind: partition-one-way, nodes: n1, to: deaf, for: 250 ms}
    - {at: 750 ms, kind: crash, nodes: n1, for: 10 ms}
    - {at: 755 ms, kind: disk-full, nodes: n1, for: 600 ms}
expect:
  safety: true
  # The broker only writes during the fault if it has lost the mark.
  script: |
    on("log", function(line) if line.payload:find("cannot write") then count("reached") end end)
  criteria: [reached >= 1]
