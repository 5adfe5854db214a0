# Which election time-out suits a cluster in two regions? The leader is killed
# once, and the failover time says how long clients wait. Odd nodes are in the
# first region, so it has the majority. Vary the time-out, the regions
# and the number of nodes.

title: A Raft cluster in two regions loses its leader
duration: "20 s"

nodes:
  count: 5
  program: raft-kv
  regions: [Frankfurt, Ohio]
  config:
    election_timeout: "400..800 ms"
    heartbeat: "25 ms"

network:
  links: "delay 1ms 500us loss 0.1%"

clients:
  - count: 2
    think: "20 ms"
    timeout: "5 s"
    region: Frankfurt
    config: {retry: "1 s"}

faults:
  timed:
    - {at: "6 s", kind: kill, nodes: leader}
