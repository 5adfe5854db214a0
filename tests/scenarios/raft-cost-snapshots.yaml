# What it costs to send snapshots. A node is cut off again and again, always for so long
# that it needs one, but never so long that its stream breaks. Nothing is left to chance
# but the order of the clients, so the criteria are narrow: they notice a piece that is
# read twice, a stream that is not used again, and a file that is removed again.

title: What it costs to send a Raft node one snapshot after the other
duration: "4 s"

nodes:
  count: 3
  program: raft-kv
  config:
    heartbeat: "25 ms"
    snapshot_threshold: "20"
    snapshot_trailing: "0"
    snapshot_chunk: "1 KiB"
    segment_size: "4 KiB"

network:
  links: "delay 2ms"
  stream: {retry: "20 ms", reset: "2 s"}

disk:
  jitter: "0"

clients:
  - {think: "5 ms", keys: 60, value_size: "200 B", mix: {write: 100}, start: "600 ms", stop: "3800 ms"}

faults:
  timed:
    # So n3 follows, whoever of the others leads.
    - {at: "1 ms", kind: partition, nodes: n3, for: "400 ms"}
    - {at: "1500 ms", kind: partition, nodes: n3, for: "500 ms"}
    - {at: "2200 ms", kind: partition, nodes: n3, for: "500 ms"}
    - {at: "2900 ms", kind: partition, nodes: n3, for: "500 ms"}

expect:
  duties: true
  elections: "1..1"
  criteria:
    - converged within 80 ms of heal
    - served-latency.mean <= 9.06 ms
    - served-latency.max <= 17.1 ms
    - messages_sent <= 1530
    - sent_bytes <= 230 KiB
    - streams_opened <= 3
    - disk_writes <= 975
    - disk_syncs <= 885
    - disk_written_bytes <= 475 KiB
    - disk_reads <= 39
    - disk_removals <= 96
    - disk_max_files <= 6
    - disk_max_bytes <= 39 KiB
