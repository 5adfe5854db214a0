# A read without a lease takes one round trip to a majority, and one more from a follower.
# It writes nothing, and waits for no heartbeat.

title: What reads from all nodes cost
duration: "2 s"

nodes:
  count: 3
  program: raft-kv
  config: {reads: index, follower_reads: on}

network:
  links: "delay 2ms"

disk: {jitter: "0"}

clients:
  - {count: 3, think: "10 ms", keys: 10, mix: {read: 1}, start: "700 ms", stop: "1800 ms"}
  - {think: "50 ms", keys: 10, mix: {write: 1}, start: "700 ms", stop: "1800 ms"}

expect:
  duties: true
  elections: "1..1"
  criteria:
    - operations_ok >= 165
    - operations_fail <= 0
    - latency.max <= 18 ms
    - messages_sent <= 1620
    - sent_bytes <= 34 KiB
    - disk_syncs <= 78
    - converged
