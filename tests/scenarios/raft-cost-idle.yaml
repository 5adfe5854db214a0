# A cluster without work sends few heartbeats. It still answers at once, and replaces a
# killed leader as fast as a busy cluster.

title: What an idle Raft cluster costs
duration: "30 s"

nodes:
  count: 3
  program: raft-kv
  config: {idle_heartbeat: "2 s"}

network:
  links: "delay 2ms"

disk: {jitter: "0"}

clients:
  - {think: "7 s", keys: 10, mix: {write: 1}, start: "1 s", stop: "28 s"}

faults:
  timed:
    - {at: "12 s", kind: kill, nodes: leader, for: "1 s"}

expect:
  elections: "2..2"
  criteria:
    - operations_ok >= 4
    - served-latency.max <= 18 ms
    - failover_max_ns <= 1500 ms
    - node_inputs <= 330
    - messages_sent <= 185
    - streams_opened <= 8
    - converged
