# A node learns of a new term together with the first entries of that term, and loses
# power while its slow disk still writes both. Of the two files, either may survive. If
# only the log does, it tells the node which term it was in.

title: Three Raft nodes, and a log that is newer than the vote
duration: "900 ms"

nodes:
  count: 3
  program: raft-kv

network:
  links: "delay 1ms 500us"

clients:
  - {count: 2, rate: "100/s", start: "300 ms", stop: "800 ms", mix: {write: 1}}

faults:
  timed:
    # The others elect a leader in the meantime.
    - {at: "1 ms", kind: partition, nodes: n3, for: "450 ms"}
    - {at: "440 ms", kind: disk-slow, nodes: n3, amount: "300 ms", for: "100 ms"}
    - {at: "530 ms", kind: crash, nodes: n3, for: "20 ms"}

expect:
  duties: true
  elections: "1.."
  caught_up_within: "300 ms"
