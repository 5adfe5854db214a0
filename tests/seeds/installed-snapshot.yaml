# n3 comes back when the others have dropped their logs, and installs a snapshot.
duration: "1500 ms"
nodes: {count: 3, config: {snapshot_threshold: "10", snapshot_trailing: "0"}}
clients: [{rate: "100/s", mix: {write: 1}}]
faults:
  timed: [{at: "1 ms", kind: partition, nodes: n3, for: "1 s"}]
