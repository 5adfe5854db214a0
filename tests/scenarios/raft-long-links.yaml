# Under a steady load, the round trip grows beyond an election time-out. That is no
# backlog. Only the first requests that meet it are refused, and the leader stays.
# The delay grows in two steps, so that no node is silent for a time-out.

title: A leader does not take long links for a backlog
duration: 20 s

nodes: {count: 5, program: raft-kv}

clients:
  - {count: 2, start: 1 s, rate: {choose: [20/s, 100/s]}, keys: 500, mix: {write: 1},
     timeout: 3 s, config: {retry: 2 s}}

faults:
  timed:
    - {at: 2 s, kind: link, nodes: all, to: all, netem: delay 90ms, for: 1 s}
    - {at: 3 s, kind: link, nodes: all, to: all, netem: delay 180ms}

expect: {duties: true, elections: 1..1, criteria: [served-latency.p90 <= 400 ms]}
