# A node that was cut off receives a snapshot and loses power before it can answer. The
# leader has nothing left to send on that stream, so no reset tells it. It has to offer
# the snapshot again, but not while a slow disk still writes it.

title: Three Raft nodes, and a snapshot whose receiver forgets it
duration: "4 s"

nodes:
  count: 3
  program: raft-kv
  config:
    election_timeout: "100..200 ms"
    heartbeat: "15 ms"
    snapshot_threshold: "40"
    snapshot_trailing: "0"

network:
  links: "delay 1ms 500us"

disk:
  sync: "1..40 ms"
  rate: "2 MiB/s"

clients:
  - {count: 2, rate: "100/s", keys: 10, value_size: {choose: ["64 B", "4 KiB"]}, stop: "2 s"}

faults:
  timed:
    - {at: "500 ms", kind: partition, groups: [[n3], rest], for: "700 ms"}
    - {at: "1230 ms", kind: crash, nodes: n3, for: "30 ms"}

expect:
  duties: true
  caught_up_within: "1 s"
