# While clients write, nodes leave the cluster and come back, new ones replace old
# ones, and leaders hand over, under faults. Nothing may be lost.
#
#     seedbed run tests/scenarios/raft-members.yaml --seed 1

title: Members come and go
duration: "12 s"

nodes:
  count: 4
  program: raft-kv
  config: {founders: "3", snapshot_threshold: "100", snapshot_trailing: "10"}

network:
  links: "delay 5ms 4ms loss 1%"
  stream: {datagrams: false}

clients:
  - {count: 4, rate: "40/s", keys: 40, timeout: "1 s"}
  - {count: 1, program: members, think: "200 ms", timeout: "1 s", config: {spare: 4}}

faults:
  start: "1 s"
  stop: "9 s"
  budget: quorum
  random:
    - {kind: crash, every: "4 s", nodes: one, for: "100..1000 ms"}
    - {kind: kill, every: "4 s", nodes: leader, for: "50..800 ms"}
    - {kind: partition, every: "4 s", nodes: leader, for: "0.3..1 s"}

expect:
  duties: true
  safety: true
  linearizable: true
