# What an operation costs when nothing goes wrong: messages, bytes, syncs, time.

title: Five Raft nodes that may not waste anything
duration: "5 s"

nodes:
  count: 5
  program: raft-kv
  config:
    snapshot_threshold: "100"
    snapshot_trailing: "50"
    segment_size: "4 KiB"

network:
  links: "delay 2ms"

disk:
  jitter: "0"
  size: "48 KiB"   # no room for files that are no longer needed

clients:
  - {count: 4, think: "10 ms", keys: 40, start: "1 s"}

expect:
  duties: true
  elections: "1..1"
  criteria:
    - latency.mean <= 9.2 ms
    - latency.max <= 20 ms
    - messages_sent <= 8700
    - sent_bytes <= 330 KiB
    - disk_writes <= 4400
    - disk_syncs <= 4320
    - disk_written_bytes <= 382 KiB
    - disk_written_bytes >= 350 KiB
    - streams_opened <= 8
    - disk_removals <= 145
    - disk_max_files <= 7
    - disk_max_bytes <= 23 KiB
    - log-size <= 8.5 KiB
    - converged
