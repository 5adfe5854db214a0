# Two nodes have the data. The third is a witness: it votes, but gets only the hashes of
# entries. Each of the three may fail in turn. In the end one node with data is lost for
# good, and the other one also loses power for a moment.

title: Two Raft nodes and a witness
duration: "9 s"

nodes:
  count: 3
  program: raft-kv
  config: {witnesses: "3", snapshot_threshold: "50", snapshot_trailing: "5"}

network:
  links: "delay 2ms 1ms"
  stream: {datagrams: false, retry: "50 ms", reset: "500 ms"}

disk:
  sync: "1..10 ms"

clients:
  - {count: 3, think: "10 ms", keys: 20, value_size: "500 B", timeout: "500 ms"}

faults:
  timed:
    - {at: "1 s", kind: crash, nodes: n3, for: "1 s"}
    - {at: "2500 ms", kind: crash, nodes: n1, for: "1 s"}
    - {at: "5 s", kind: stop, nodes: n2}
    - {at: "6500 ms", kind: crash, nodes: n1, for: "100 ms"}

expect:
  duties: true
  safety: true
  linearizable: true
  recovery_within: "2 s"
