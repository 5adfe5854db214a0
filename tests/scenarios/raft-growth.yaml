# A cluster that writes all the time and has no faults. The log that its leader
# keeps must stay small, because snapshots replace the rest. The disks have no room
# for files that are no longer needed.

title: Three Raft nodes whose logs must stay small
duration: "10 s"

nodes:
  count: 3
  program: raft-kv
  config:
    snapshot_threshold: {choose: ["50", "200"]}
    snapshot_trailing: "20"
    segment_size: "4 KiB"

network:
  links: "delay 1ms 300us"
  stream: {datagrams: false}

disk:
  size: "160 KiB"

clients:
  - count: 4
    rate: "60/s"
    keys: 20
    value_size: "100 B"
    mix: {write: 80, delete: 10, read: 10}

expect:
  duties: true
  operations: 1000
  criteria:
    - log-size <= 96 KiB
    - operations_fail <= 0
