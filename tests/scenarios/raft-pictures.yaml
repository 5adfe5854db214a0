# Nodes take snapshots again and again, and write and send them in small pieces
# while commands go on. Keys appear and disappear all the time. A wrong snapshot
# shows as soon as a node continues from it.

title: Five Raft nodes that take snapshots all the time
duration: "10 s"

nodes:
  count: 5
  program: raft-kv
  config:
    snapshot_threshold: {choose: ["20", "60"]}
    snapshot_trailing: {choose: ["1", "20"]}
    snapshot_chunk: "512"
    segment_size: {choose: ["4 KiB", "64 KiB"]}

network:
  links: "delay 1ms 500us loss 0.2%"

disk:
  sync: "0.5..3 ms"
  jitter: "1 ms"

clients:
  - count: 4
    rate: "40/s"
    keys: 24
    value_size: "16..200"
    mix: {read: 20, write: 35, cas: 10, append: 20, delete: 15}
    timeout: "1 s"

faults:
  start: "500 ms"
  stop: "8 s"
  overlap: 2
  budget: quorum
  random:
    - {kind: crash, every: "800 ms", nodes: one, for: "100..1500 ms"}
    - {kind: kill, every: "2 s", nodes: leader, for: "100..600 ms"}
    - {kind: partition, every: "2 s", nodes: minority, for: "0.5..2 s"}

expect:
  duties: true
