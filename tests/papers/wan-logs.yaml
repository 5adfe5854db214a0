# Like wan-elections, but all logs have different lengths. The first three
# seconds make these logs: node 1 starts first and is elected, a client writes,
# and one node after the other is killed. At 3 s all nodes start again as
# followers with fresh timers, and the experiment begins.
title: Elections in a wide area network, with different logs
duration: "10 s"
nodes:
  count: 5
  config:
    election_timeout: "300..600 ms"
    heartbeat: "150 ms"
    pre_vote: off
    check_quorum: off
network:
  links: "delay 35ms 5ms"
disk: {write: "0 ms", sync: "0 ms", jitter: "0 ms"}
clients:
  - {count: 1, rate: "50/s", mix: {write: 1}, start: "1 s", stop: "2.5 s"}
faults:
  timed:
    - {at: "1.7 s", kind: kill, nodes: n5, for: "1.3 s"}
    - {at: "1.9 s", kind: kill, nodes: n4, for: "1.1 s"}
    - {at: "2.1 s", kind: kill, nodes: n3, for: "0.9 s"}
    - {at: "2.3 s", kind: kill, nodes: n2, for: "0.7 s"}
    - {at: "2.5 s", kind: kill, nodes: n1, for: "0.5 s"}
    - {at: "0 s", kind: kill, nodes: [n2, n3, n4, n5], for: "329 ms"}
