# All nodes get new settings while they run. From then on, twice as many heartbeats are
# sent, logs are cut off much earlier, and messages hold one entry.

title: Three Raft nodes that get new settings
duration: "2 s"

nodes:
  count: 3
  program: raft-kv
  config:
    segment_size: "1 KiB"

network:
  links: "delay 2ms"

disk:
  jitter: "0"

clients:
  - {count: 4, think: "10 ms", keys: 40, start: "300 ms", stop: "1900 ms", mix: {write: 1}}

faults:
  timed:
    - {at: "1 s", kind: config, nodes: all, config: {heartbeat: "10 ms", snapshot_threshold: 20, snapshot_trailing: 0}}

expect:
  duties: true
  elections: "1..1"
  criteria:
    - messages_sent >= 2080
    - messages_sent <= 2320
    - disk_removals >= 130
    - disk_removals <= 140
    - disk_written_bytes <= 126 KiB
    - disk_max_files <= 15
    - disk_max_bytes <= 19 KiB
    - converged
