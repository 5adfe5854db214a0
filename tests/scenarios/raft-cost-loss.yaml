# Node 3 is gone, so each write needs node 4. If an entry for node 4 is lost, the next
# heartbeat shows that, and the leader has to send the entry again at once.

title: What a lost entry costs
duration: "3 s"

nodes:
  count: 4
  program: raft-kv
  config: {inflight_max: "2", heartbeat: "30 ms"}

network:
  links: "delay 2ms"

disk: {jitter: "0"}

clients:
  - {think: "5 ms", keys: 10, mix: {write: 1}, start: "1 s", stop: "2800 ms"}

faults:
  timed:
    # So n1 or n2 leads.
    - {at: "1 ms", kind: config, nodes: [n3, n4], config: {election_timeout: "10..20 s"}}
    - {at: "1100 ms", kind: crash, nodes: n3}
    - {at: "1300 ms", kind: partition, nodes: n4, for: "15 ms"}
    - {at: "1600 ms", kind: partition, nodes: n4, for: "15 ms"}
    - {at: "1900 ms", kind: partition, nodes: n4, for: "15 ms"}
    - {at: "2200 ms", kind: partition, nodes: n4, for: "15 ms"}
    - {at: "2500 ms", kind: partition, nodes: n4, for: "15 ms"}

expect:
  duties: true
  elections: "1..1"
  criteria:
    - operations_ok >= 105
    - served-latency.max <= 65 ms
    - messages_sent <= 1100
    - sent_bytes <= 35 KiB
    - converged
