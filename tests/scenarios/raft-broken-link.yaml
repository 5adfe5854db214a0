# The leader and one follower cannot hear each other, but everybody else can. The
# follower asks for votes all the time, and must not get them (Raft thesis, section
# 9.6): the leader stays. When the link works again, the follower catches up. In some
# runs nobody writes meanwhile, so its log is as complete as that of the others.

title: Five Raft nodes and one broken link
duration: "13 s"

nodes:
  count: 5
  program: raft-kv
  config:
    snapshot_threshold: {choose: ["50", "8192"]}

network:
  links: "delay 2ms 1ms"

clients:
  - {count: 3, rate: "20/s", stop: {choose: ["1500 ms", "9900 ms"]}}

faults:
  timed:
    - {at: "2 s", kind: partition, nodes: leader, to: one, for: "3 s"}
    - {at: "6 s", kind: partition-one-way, nodes: leader, to: one, for: "2 s"}

expect:
  duties: true
  elections: "1..1"
  caught_up_within: "3 s"
