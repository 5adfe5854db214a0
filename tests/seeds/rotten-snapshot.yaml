# The leader's disk damages the snapshot that n3 needs. No duty may demand that n3 installs it.
duration: "3 s"
nodes: {count: 3, config: {snapshot_threshold: "20", snapshot_trailing: "0"}}
clients: [{rate: "100/s", keys: 8, mix: {write: 1}, stop: "1 s"}]
faults:
  timed:
    - {at: "1 ms", kind: partition, nodes: n3, for: "1500 ms"}
    - {at: "1400 ms", kind: disk-bit-flip, nodes: leader, file: raft-snapshot}
expect:
  duties: true
  script: |
    local BAD_SNAPSHOT = 7
    on("raft.strange", function(strange)
      if strange.reason == BAD_SNAPSHOT then count("reached") end
    end)
  criteria: [reached >= 1, converged]
