# Some seeds of this scenario fail on purpose. The README and the Raft tutorial
# find, shrink and explain that failure.
#
# With `reads: lease`, a leader answers reads without asking the other nodes. If
# it is cut off while its clock runs slow, it trusts its lease for too long.
# With `--set nodes.config.lease_margin=400ms`, those seeds pass.

title: "Stale reads from a lease: some seeds fail on purpose"
duration: "15 s"

nodes:
  count: 3
  program: raft-kv
  config: {reads: lease, election_timeout: "1..1.2 s"}

network:
  links: "delay 2ms 1ms"
  stream: {datagrams: false}

clients:
  - {count: 2, rate: "20/s"}

faults:
  random:
    - {kind: partition, every: "3 s", nodes: leader, for: "2 s"}
    - {kind: crash, every: "5 s", nodes: one, for: "500 ms"}
    - {kind: disk-slow, every: "3 s", nodes: one, amount: "5 ms", for: "1 s"}
    - {kind: clock-drift, every: "3 s", nodes: one, amount: "-100000 ppm", for: "4 s"}
