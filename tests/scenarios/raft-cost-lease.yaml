# A leader with a lease answers reads at once, and asks nobody. A session costs one entry.

title: What reads with a lease and writes in sessions cost
duration: "2 s"

nodes:
  count: 3
  program: raft-kv
  config: {reads: lease}

network:
  links: "delay 2ms"

disk: {jitter: "0"}

clients:
  - {count: 2, think: "5 ms", keys: 10, mix: {read: 1}, start: "700 ms", stop: "1800 ms"}
  - {think: "20 ms", keys: 10, mix: {write: 1}, start: "700 ms", stop: "1800 ms", config: {sessions: on}}

expect:
  duties: true
  elections: "1..1"
  criteria:
    - operations_ok >= 275
    - operations_fail <= 0
    - latency.mean <= 4.9 ms
    - latency.max <= 18 ms
    - messages_sent <= 850
    - sent_bytes <= 24 KiB
    - disk_syncs <= 138
    - converged
