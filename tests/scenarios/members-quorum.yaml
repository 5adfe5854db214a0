# Node 3 is cut off, and an operator removes node 2 before the leader can notice that. Node 1
# would have no quorum without node 2, so node 2 must keep voting until node 3 is back.

title: A removal waits until the other voters have a quorum
duration: "15 s"

nodes:
  count: 3
  program: cluster

network:
  links: "delay 2ms 1ms"
  stream: {datagrams: false}

clients:
  - {program: cluster-operator, start: "3 s", think: "50 ms", config: {remove: "2"}}

faults:
  timed:
    - {at: "3 s", kind: partition, nodes: n3, for: "3 s"}

expect:
  safety: true
  criteria:
    - members-joined >= 3
    - members-departed >= 1
