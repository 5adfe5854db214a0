# What it costs to bring a node up to date that was cut off, killed or without power.
# Little in it is left to chance, so the criteria are narrow: they notice if a follower
# is sent more than it needs, or later.

title: What it costs three Raft nodes to bring one of them up to date
duration: "6 s"

nodes:
  count: 3
  program: raft-kv
  config:
    heartbeat: "25 ms"
    snapshot_threshold: "60"
    snapshot_trailing: "30"
    snapshot_chunk: "1 KiB"
    segment_size: "4 KiB"

network:
  links: "delay 2ms"
  stream: {retry: "20 ms", reset: "300 ms"}

disk:
  jitter: "0"
  size: "34 KiB"   # no room for files that are no longer needed

clients:
  - {think: "5 ms", keys: 30, value_size: "100 B", mix: {write: 100}, start: "600 ms", stop: "5800 ms"}

faults:
  timed:
    # So n3 follows, whoever of the others leads.
    - {at: "1 ms", kind: partition, nodes: n3, for: "400 ms"}
    - {at: "1 s", kind: partition, nodes: n3, for: "100 ms"}
    - {at: "1500 ms", kind: partition, nodes: n3, for: "900 ms"}
    - {at: "3 s", kind: kill, nodes: n3, for: "50 ms"}
    - {at: "3500 ms", kind: crash, nodes: n3, for: "900 ms"}
    - {at: "5 s", kind: partition-one-way, nodes: n3, to: rest, for: "100 ms"}

expect:
  duties: true
  elections: "1..1"
  caught_up_within: "300 ms"
  criteria:
    - converged within 80 ms of heal
    - progress within 30 ms of last-change
    - served-latency.mean <= 9.05 ms
    - served-latency.max <= 17.1 ms
    - messages_sent <= 2330
    - sent_bytes <= 200 KiB
    - sent_bytes >= 189 KiB
    - disk_writes <= 1090
    - disk_syncs <= 1053
    - disk_written_bytes <= 236 KiB
    - disk_written_bytes >= 229 KiB
    - streams_opened <= 4
    - disk_reads <= 26
    - disk_removals <= 70
    - disk_max_files <= 8
    - disk_max_bytes <= 29 KiB
    - log-size <= 10.5 KiB
