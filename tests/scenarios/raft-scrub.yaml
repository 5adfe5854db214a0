# Bits flip on all nodes, busy or idle. Later, all lose power and must start again.
title: Three Raft nodes repair their files
duration: "9 s"
nodes:
  count: 3
  program: raft-kv
  config:
    scrub_interval: "200 ms"
    snapshot_threshold: {choose: ["20", "8192"]}
    snapshot_chunk: {choose: ["2 KiB", "256 KiB"]}
    segment_size: {choose: ["8 KiB", "1 MiB"]}
clients: [{rate: "20/s", keys: 8, value_size: {choose: ["16 B", "3 KiB"]}, stop: {choose: ["2 s", "8 s"]}}]
faults:
  beyond_budget: true
  timed:
    - {at: "2 s", kind: disk-bit-flip, nodes: all, file: raft-}
    - {at: "2500 ms", kind: disk-bit-flip, nodes: all, file: raft-}
    - {at: "6 s", kind: crash, nodes: all, for: "100 ms"}
expect: {safety: true, duties: true, criteria: [operations_ok >= 1, converged, halts <= 0]}
