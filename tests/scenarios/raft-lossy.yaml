# A bad network all the time: bursts of lost packets (the Gilbert-Elliott
# model), duplicated, reordered and corrupted packets, and links with a low rate
# and a short queue.

title: Five Raft nodes on a bad network
duration: "15 s"

nodes:
  count: 5
  program: raft-kv

network:
  links: "delay 5ms 3ms 25% distribution paretonormal loss gemodel 2% 30% 80% 0.5% duplicate 2% corrupt 0.5% reorder 5% 25% rate 20mbit limit 200"
  checksums: false  # damage reaches the nodes
  rules:
    # A slow connection to one node, in both directions.
    - {from: n5, to: all, netem: "delay 40ms 10ms loss 3%"}
    - {from: all, to: n5, netem: "delay 40ms 10ms loss 3%"}
  stream: {datagrams: false}

clients:
  - count: 3
    rate: "15/s"
    timeout: "2 s"

faults:
  timed:
    # Two seconds in which it is even worse.
    - {at: "6 s", kind: link, nodes: all, to: all, netem: "loss 25%", for: "2 s"}

expect:
  duties: true
  elections: "1.."
  recovery_within: "5 s"
