# Bits flip on all nodes, busy or idle. Later, all lose power and must start again.
title: Three Raft nodes repair their files
duration: "10 s"
nodes:
  count: 3
  program: raft-kv
  config:
    scrub_interval: "200 ms"
    snapshot_threshold: {choose: ["20", "8192"]}
    snapshot_chunk: {choose: ["2 KiB", "256 KiB"]}
    segment_size: {choose: ["8 KiB", "1 MiB"]}
clients:
  - {rate: "20/s", keys: 8, value_size: {choose: ["16 B", "3 KiB"]}, stop: {choose: ["2 s", "8 s"]}}
  - {start: "6100 ms", think: "200 ms", timeout: "500 ms", keys: 8, mix: {write: 1}, config: {insists: on}}
faults:
  beyond_budget: true
  timed:
    - {at: "2 s", kind: disk-bit-flip, nodes: all, file: raft-}
    - {at: "2500 ms", kind: disk-bit-flip, nodes: all, file: raft-}
    - {at: "6 s", kind: crash, nodes: all, for: "100 ms"}
expect: {safety: true, duties: true, criteria: [progress within 3900 ms of crash, converged, halts <= 0]}
