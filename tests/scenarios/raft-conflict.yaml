# A leader that is cut off does not step down, and collects hundreds of entries
# that it cannot commit. Meanwhile the others elect a new leader and write as
# many. When the partition ends, the two logs must agree after a few round
# trips, not after one for each entry (Raft section 5.3, end). Then all nodes
# lose power, and their disks must have the same log, although it was written in
# many small files and partly replaced.

title: Five Raft nodes with two long logs that differ
duration: "6 s"

nodes:
  count: 5
  program: raft-kv
  config:
    check_quorum: "off"
    batch_max_entries: {choose: ["64", "1024"]}
    segment_size: {choose: ["1 KiB", "8 KiB"]}
    snapshot_threshold: {choose: ["200", "8192"]}

network:
  links: "delay 20ms 2ms"

clients:
  - {count: 4, rate: "60/s", keys: 40, timeout: "1 s"}

faults:
  timed:
    - {at: "2 s", kind: partition, groups: [[leader, one], rest], for: "2 s"}
    - {at: "5 s", kind: crash, nodes: all, for: "100 ms"}

expect:
  duties: true
  elections: "2.."
  criteria:
    - converged within 900 ms of heal
