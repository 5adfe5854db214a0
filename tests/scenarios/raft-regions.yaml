# A cluster around the world. Each link has a delay of half the measured
# round-trip time between its two regions.

title: Five Raft nodes around the world
duration: "30 s"

nodes:
  count: 5
  program: raft-kv
  config:
    election_timeout: "1000..2000 ms"
    heartbeat: "200 ms"

network:
  regions: global
  links: "delay 1ms 500us"

clients:
  - {count: 2, think: "50 ms", timeout: "5 s", region: eu-central-1}
  - {count: 2, think: "50 ms", timeout: "5 s", region: us-east-1}

faults:
  timed:
    # The leader's region is cut off for 6 s.
    - {at: "12 s", kind: partition, nodes: leader, for: "6 s"}

expect:
  elections: "2.."
  leader_within: "10 s"
  recovery_within: "10 s"
  answer_within: "4500 ms"   # a leader that is cut off steps down after 4 s
