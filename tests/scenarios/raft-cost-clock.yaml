# All clocks run a day ahead for a while. One entry then brings the log's time back. If it did not,
# sessions and leases would last for a day, and the leader would try again and again.

title: What it costs to correct the log's time
duration: 8 s

nodes: {count: {choose: [3, 5]}, program: raft-kv}
network: {links: delay 2ms 1ms}

clients:
  - {start: 1 s, think: 500 ms, mix: {write: 1}, config: {sessions: on}}

faults:
  timed:
    - {at: 2 s, kind: clock-step, nodes: all, amount: 24 h}
    - {at: 4 s, kind: clock-step, nodes: all, amount: -24 h}

expect:
  duties: true
  elections: 1..1
  criteria: [operations_ok >= 10, commits <= 30]
