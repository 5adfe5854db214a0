# A node that was cut off receives a snapshot, and its disk becomes slow. Before the
# snapshot is durable, the leader fails and the next one offers another. The node must
# not take the end of the first SYNC for that of the second.

title: Five Raft nodes, and a second snapshot before the first is durable
duration: "4 s"

nodes:
  count: 5
  program: raft-kv
  config:
    election_timeout: "100..200 ms"
    heartbeat: "15 ms"
    snapshot_threshold: "40"
    snapshot_trailing: "0"

network:
  links: "delay 1ms 500us"

disk:
  sync: "1..10 ms"
  rate: "2 MiB/s"

clients:
  - {count: 2, rate: "100/s", keys: 10, value_size: {choose: ["64 B", "4 KiB"]}, stop: "2 s"}

faults:
  timed:
    - {at: "500 ms", kind: partition, groups: [[n3], rest], for: "700 ms"}
    - {at: "1150 ms", kind: disk-slow, nodes: n3, amount: "800 ms", for: "900 ms"}
    - {at: "1300 ms", kind: crash, nodes: leader, for: "1 s"}

expect:
  duties: true
  caught_up_within: "1 s"
