# While a node is down, a bit flips in its log. The node has acknowledged entries
# which two other nodes never received. Then it restarts, and the leader crashes. If
# the node cuts off its log at the damage, it votes for one of these two, and
# committed entries are lost (Alagappan et al., "Protocol-Aware Recovery for
# Consensus-Based Storage", FAST 2018). If it refuses its disk, nothing is lost. The same
# holds when the disk comes back empty, as in every second run.

title: Five Raft nodes and a disk that lost something
duration: "10 s"

nodes:
  count: 5
  program: raft-kv
  # Few and small files in some runs, so that the bit is in one of the last entries.
  config:
    snapshot_threshold: {choose: ["5", "8192"]}
    snapshot_trailing: "0"
    segment_size: {choose: ["1 KiB", "1 MiB"]}

network:
  links: "delay 2ms 1ms"
  stream: {datagrams: false}

disk:
  sync: "0.5..2 ms"

clients:
  - count: 4
    rate: "25/s"
    mix: {read: 20, write: 70, cas: 10}
    timeout: "1 s"

faults:
  timed:
    - {at: "2 s", kind: partition, groups: [[n4, n5], rest], for: "2 s"}
    - {at: "3600 ms", kind: crash, nodes: n1, for: "200 ms"}
    - {at: "3700 ms", kind: {choose: [disk-bit-flip, disk-wipe]}, nodes: n1, file: raft-log}
    - {at: "3990 ms", kind: crash, nodes: leader, for: "2 s"}

expect:
  duties: true
  # If n1 rightly refuses its disk, the leader has lost its quorum before its crash.
  may_idle: [faults.timed.3]
