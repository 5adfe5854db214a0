# A counter that refuses everything is safe, so this scenario demands progress. Two clients
# compete for the lease. While the disks are slow, both repeat their requests in sessions.

title: Two clients that take turns at a counter
duration: "3 s"

nodes:
  count: 3
  program: raft-counter
  config: {reads: index, snapshot_threshold: "20"}

network:
  links: "delay 2ms"

disk: {jitter: "0"}

clients:
  - {count: 2, program: counter, think: "5 ms", start: "700 ms", config: {lease: "30 ms", sessions: on, retry: "20 ms"}}
  - {program: counter-events, think: "5 ms", start: "700 ms", config: {retry: "50 ms"}}

faults:
  timed:
    - {at: "1500 ms", kind: disk-slow, nodes: all, amount: "25 ms", for: "300 ms"}

expect:
  duties: true
  linearizable: true
  elections: "1..1"
