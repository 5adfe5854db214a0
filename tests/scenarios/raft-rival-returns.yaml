# Without pre-vote, a node that is cut off begins one election after another. When it is
# back, its term is higher than that of its leader, so it takes no entries from it. The
# leader has to step down (Raft section 5.1). If it stayed, nobody would vote for the
# other node, because all hear a leader (thesis, section 4.2.3), and that node would be
# lost for good.

title: Three Raft nodes, and one that returns with a higher term
duration: "2 s"

nodes:
  count: 3
  program: raft-kv
  config:
    pre_vote: "off"

network:
  links: "delay 2ms 1ms"

clients:
  - {count: 2, rate: "20/s", timeout: "500 ms", stop: "1800 ms"}

faults:
  timed:
    - {at: "1 ms", kind: partition, nodes: n3, for: "800 ms"}

expect:
  duties: true
  elections: "1.."
  recovery_within: "1 s"
  caught_up_within: "1 s"
