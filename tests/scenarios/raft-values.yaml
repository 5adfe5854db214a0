# Commands, answers and snapshots of all sizes. Most fit into a datagram; others
# travel by stream, in several pieces. So do snapshots, for a node that was down
# while the log was compacted. The disks are small: a node that kept what it no
# longer needs would run out of space.

title: Three Raft nodes and values of all sizes
duration: "4500 ms"

nodes:
  count: 3
  program: raft-kv
  config:
    batch_max_entries: {choose: ["16", "1024"]}
    batch_max_bytes: {choose: ["8 KiB", "256 KiB"]}
    inflight_max: {choose: ["2", "64"]}
    snapshot_threshold: {choose: ["20", "60"]}
    snapshot_trailing: {choose: ["0", "10"]}
    snapshot_chunk: {choose: ["2 KiB", "64 KiB"]}
    segment_size: {choose: ["4 KiB", "64 KiB"]}

network:
  links: "delay 1ms 500us loss 0.2%"
  stream: {datagrams: false, retry: "20 ms", reset: "500 ms", buffer: "64 KiB", read: {choose: ["none", "4 KiB"]}}

disk:
  sync: "4..6 ms"
  size: "6 MiB"

clients:
  # So many at once that several answers to one client leave together.
  - {rate: "300/s", keys: 60, value_size: "16..600", mix: {read: 60, write: 25, append: 10, cas: 5}, timeout: "800 ms", stop: "4 s"}
  - {rate: "10/s", keys: 4, value_size: {choose: ["2 KiB", "30..90 KiB"]}, mix: {read: 50, write: 50}, timeout: "800 ms", stop: "4 s"}

faults:
  timed:
    - {at: "1 s", kind: crash, nodes: one, for: "600 ms"}
    - {at: "2200 ms", kind: partition, nodes: followers, to: leader, for: "500 ms"}

expect:
  duties: true
  elections: "1.."
  recovery_within: "1 s"
  caught_up_within: "1 s"
  answer_within: "750 ms"
  criteria:
    - availability >= 99% eventually within 1300 ms of heal
