# A script tries the promises of seedbed-broker(7) one by one, in a cluster.
# It judges packets, lists, metrics and the log.

title: The broker keeps its manual in a cluster
duration: "16 s"

nodes:
  count: 3
  program: broker
  config: {segment_size: "4 KiB", snapshot_chunk: "512 B"}

network:
  links: "delay 100us"

disk: {sync: "2 ms", jitter: "0"}

clients:
  - script_file: tours/broker_cluster.lua

expect:
  script_file: tours/broker_log.lua
  criteria:
    - cases >= 25
    - commits <= 349
    - node_inputs <= 6300
    - messages_sent <= 3990
    - disk_syncs <= 1155
    - disk_written_bytes <= 236 KiB
