# The leader's disk is slow, but the others cannot elect a leader without its vote, or
# that of a follower whose disk is as slow. To give way would only add an outage.

title: A slow leader stays if the fast nodes are no quorum
duration: 20 s

nodes: {count: {choose: [2, 3, 4]}, program: raft-kv}
network: {links: delay 1ms 500us}

clients:
  - {start: 1 s, rate: 5/s, stop: 8 s, keys: 500, timeout: 15 s, mix: {write: 1}, config: {retry: 7 s}}

faults:
  timed:
    - {at: 2 s, kind: disk-slow, nodes: [leader, one], amount: 1..6 s, for: 10 s}

expect:
  safety: true
  duties: true
  elections: 1..1
  criteria: [converged]
