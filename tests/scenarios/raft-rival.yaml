# As in raft-broken-link, the leader and one follower cannot hear each other,
# but there is no pre-vote. The follower begins one election after another. The
# others hear their leader and ignore it (Raft thesis, section 4.2.3), so there is
# no second leader.

title: Five Raft nodes and a candidate that nobody wants
duration: "6 s"

nodes:
  count: 5
  program: raft-kv
  config:
    pre_vote: "off"

network:
  links: "delay 2ms 1ms"

clients:
  - {count: 3, rate: "20/s"}

faults:
  timed:
    - {at: "2 s", kind: partition, nodes: leader, to: one, for: "5 s"}

expect:
  duties: true
  elections: "1..1"
  recovery_within: "1 s"
