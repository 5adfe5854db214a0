# A leader that is told to stop hands over. No node waits for an election time-out.

title: What it costs to hand over the leadership
duration: "2500 ms"

nodes:
  count: 3
  program: raft-kv

network:
  links: "delay 2ms"

disk: {jitter: "0"}

clients:
  - {think: "10 ms", keys: 10, mix: {write: 1}, start: "700 ms", stop: "2300 ms"}

faults:
  timed:
    - {at: "1000 ms", kind: stop, nodes: leader, for: "100 ms"}
    - {at: "1400 ms", kind: stop, nodes: leader, for: "100 ms"}
    - {at: "1800 ms", kind: stop, nodes: leader, for: "100 ms"}

expect:
  duties: true
  elections: "4..4"
  criteria:
    - operations_ok >= 76
    - operations_fail <= 0
    - served-latency.max <= 60 ms
    - failover_max_ns <= 4 ms
    - late_stops <= 0
    - messages_sent <= 600
    - disk_syncs <= 280
    - converged
