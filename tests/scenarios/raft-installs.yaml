# One node after the other is cut off for a moment, and then needs a snapshot. Large
# snapshots, slow reads and short elections: leaders change while they send one, and
# nodes restart while they receive one. Raft section 7.

title: Three Raft nodes that need one snapshot after the other
duration: "9 s"

nodes:
  count: 3
  program: raft-kv
  config:
    election_timeout: "40..80 ms"
    heartbeat: "15 ms"
    snapshot_threshold: "40"
    snapshot_trailing: "0"
    snapshot_chunk: {choose: ["4 KiB", "16 KiB"]}
    segment_size: "64 KiB"
    sync_max_in_flight: {choose: ["1", "3"]}

network:
  links: "delay 1ms 500us"
  stream: {datagrams: false, retry: "20 ms", reset: "500 ms", read: {choose: ["none", "1000 B"]}}

disk:
  sync: "1..5 ms"
  rate: "4 MiB/s"
  jitter: "2 ms"
  read: "1..3 ms"
  size: "3 MiB"  # the whole log fits, because faults may interrupt every snapshot

clients:
  - {count: 4, rate: "50/s", keys: 60, value_size: "1..2 KiB", mix: {write: 80, read: 20}, timeout: "800 ms", stop: "8 s"}

faults:
  start: "500 ms"
  stop: "7 s"
  random:
    - {kind: partition, every: "400 ms", nodes: one, for: "50..400 ms"}
    - {kind: partition, every: "400 ms", nodes: leader, for: "50..200 ms"}
    - {kind: kill, every: "4 s", nodes: one, for: "10..100 ms"}
    - {kind: crash, every: "4 s", nodes: one, for: "10..100 ms"}

expect:
  duties: true
  elections: "1.."
  recovery_within: "1 s"
  caught_up_within: "1 s"
