# Followers answer reads of large values. Their questions to the leader are lost again
# and again. They repeat them after a heartbeat's time, so no read fails.

title: What lost messages cost reads from followers
duration: "2 s"

nodes:
  count: 3
  program: raft-kv
  config: {reads: index, follower_reads: on, heartbeat: "20 ms"}

network:
  links: "delay 2ms"

disk: {jitter: "0"}

clients:
  - {count: 3, think: "20 ms", keys: 1, mix: {read: 1}, start: "800 ms", stop: "1800 ms"}
  - {think: "20 ms", keys: 1, value_size: "2 KiB", mix: {write: 1}, start: "700 ms", stop: "800 ms"}

faults:
  timed:
    - {at: "1000 ms", kind: partition-one-way, nodes: followers, to: leader, for: "40 ms"}
    - {at: "1300 ms", kind: partition-one-way, nodes: followers, to: leader, for: "40 ms"}
    - {at: "1600 ms", kind: partition-one-way, nodes: followers, to: leader, for: "40 ms"}

expect:
  elections: "1..1"
  criteria:
    - operations_fail <= 0
    - operations_ok >= 85
    - served-latency.max <= 75 ms
    - messages_sent <= 1150
    - streams_opened <= 5
