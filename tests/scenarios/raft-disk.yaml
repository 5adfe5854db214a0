# Disks that are slow, full or broken, and nodes that lose power. Everything that
# was acknowledged must still be there afterwards, also if a node cannot read its
# files or write a snapshot. A node that cannot make its log durable halts, and the
# quorum budget counts it as down until the end.

title: Five Raft nodes on bad disks
duration: "15 s"

nodes:
  count: 5
  program: raft-kv
  config:
    snapshot_threshold: {choose: ["30", "8192"]}

network:
  links: "delay 1ms 500us"
  stream: {datagrams: false}

disk:
  write: "20 us"
  sync: "2..4 ms"
  read: "200 us"
  jitter: "2 ms"
  rate: "50 MiB/s"
  size: "64 MiB"

clients:
  - count: 4
    rate: "20/s"
    value_size: "4 KiB"
    mix: {read: 30, write: 60, cas: 10}
  # Some seeds commit thousands of entries before n4 starts again.
  - {count: 4, rate: {choose: ["5/s", "600/s"]}, keys: 200, mix: {write: 1}}

faults:
  start: "2 s"
  stop: "11 s"
  budget: quorum
  timed:
    - {at: "3 s", kind: disk-slow, nodes: leader, amount: "50 ms", for: "2 s"}
    - {at: "8 s", kind: disk-full, nodes: n4, for: "2 s"}
    # n2 cannot read its files when it comes back, and later it can.
    - {at: "5 s", kind: crash, nodes: n2, for: "300 ms"}
    - {at: "5200 ms", kind: disk-eio, nodes: n2, for: "400 ms"}
    - {at: "6 s", kind: kill, nodes: n2, for: "100 ms"}
    # n4 has halted because its disk was full.
    - {at: "10500 ms", kind: kill, nodes: n4, for: "100 ms"}
  random:
    - {kind: crash, every: "2 s", nodes: one, for: "200..1000 ms"}
    - {kind: disk-slow, every: "3 s", nodes: one, amount: "5..40 ms", for: "0.5..1 s"}
    - {kind: disk-eio, every: "10 s", nodes: one, for: "0.5..1 s"}
    - {kind: disk-eio, every: "10 s", nodes: one, file: raft-snapshot, for: "0.5..1 s"}

expect:
  duties: true
  elections: "1.."
