# The state grows, so snapshots become rarer. Requests arrive in small pieces, which
# must cost no connection, and syncs overlap, which must cost no further sync.

title: What a growing state costs Raft
duration: "2 s"

nodes:
  count: 3
  program: raft-kv
  config: {snapshot_threshold: "10", snapshot_spacing: "64 MiB", sync_max_in_flight: "3"}

network:
  links: "delay 1ms"
  stream: {read: "150 B"}

disk: {sync: "4 ms", jitter: "0"}

clients:
  - {count: 3, think: "9..11 ms", keys: 10000, value_size: "200 B", mix: {write: 1}, start: "700 ms", stop: "1900 ms"}

expect:
  criteria:
    - converged
    - operations_ok >= 180
    - latency.max <= 21 ms
    - streams_opened <= 6
    - messages_sent <= 1380
    - disk_syncs <= 685
    - disk_written_bytes <= 480 KiB
