# Sending a snapshot to a distant node takes longer than the time from one snapshot to the
# next. The leader has to finish the transfer while the clients go on writing.

title: What a snapshot for a distant Raft node costs
duration: "4 s"

nodes:
  count: 3
  program: raft-kv
  config: {snapshot_threshold: "10", snapshot_trailing: "100", snapshot_chunk: "512 B"}

network:
  links: "delay 2ms"
  rules:
    - {from: n3, to: [n1, n2], netem: "delay 40ms"}
  stream: {retry: "20 ms", reset: "2 s"}

disk: {jitter: "0"}

clients:
  - {think: "2 ms", keys: 40, value_size: "400 B", mix: {write: 1}, start: "700 ms"}

faults:
  timed:
    - {at: "1 ms", kind: partition, nodes: n3, for: "2500 ms"}

expect:
  duties: true
  elections: "1..1"
  caught_up_within: "1 s"
  criteria:
    - sent_bytes <= 1040 KiB
    - served-latency.mean <= 9.5 ms
