# The disk of a node fails while that node catches up after it was cut off. Some runs make
# it write entries then, others a snapshot, and each run lets other files fail. The node
# halts, and is up to date soon after it starts again.

title: Three Raft nodes, and a disk that fails while one catches up
duration: "1400 ms"

nodes:
  count: 3
  program: raft-kv
  config:
    heartbeat: "25 ms"
    snapshot_threshold: {choose: ["20", "20", "8192"]}
    snapshot_trailing: "0"

network:
  links: "delay 1ms 500us"
  stream: {retry: "20 ms", reset: "2 s"}

disk:
  sync: "1..5 ms"

clients:
  - {count: 2, rate: "100/s", keys: 20, start: "300 ms", stop: "1100 ms", mix: {write: 1}}

faults:
  timed:
    - {at: "1 ms", kind: partition, nodes: n3, for: "400 ms"}
    - {at: "600 ms", kind: partition, nodes: n3, for: "200 ms"}
    - at: "780 ms"
      kind: disk-eio
      nodes: n3
      file: {choose: ["raft-snapshot", "raft-snapshot", "raft-log", "raft-vote"]}
      for: "150 ms"
    - {at: "950 ms", kind: kill, nodes: n3, for: "30 ms"}

expect:
  duties: true
  elections: "1.."
  caught_up_within: "300 ms"
