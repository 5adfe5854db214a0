duration: "20 s"
nodes: {count: 3, program: raft-kv, config: {snapshot_threshold: "100", snapshot_trailing: "0"}}
clients: [{rate: "50/s", keys: 8, timeout: "500 ms", stop: "3 s"}]
faults:
  timed:
    - {at: "500 ms", kind: kill, nodes: n3, for: "2500 ms"}
    - {at: "2800 ms", kind: disk-bit-flip, nodes: leader, file: raft-snapshot}
expect: {safety: true, duties: true, criteria: [converged]}
