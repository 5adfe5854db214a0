# Disks are slow and the window is small, so entries have to share messages and syncs.

title: What many writes at the same time cost
duration: "2 s"

nodes:
  count: 3
  program: raft-kv
  config: {inflight_max: "2", batch_max_entries: "6", sync_max_in_flight: "2"}

network:
  links: "delay 2ms"

disk: {jitter: "0", sync: "4 ms"}

clients:
  - {count: 24, think: "1 ms", keys: 200, mix: {write: 1}, start: "700 ms", stop: "1 s"}

expect:
  duties: true
  elections: "1..1"
  criteria:
    - operations_ok >= 430
    - latency.mean <= 16 ms
    - messages_sent <= 1450
    - sent_bytes <= 75 KiB
    - disk_writes <= 640
    - disk_syncs <= 255
    - inflight <= 12
    - converged
