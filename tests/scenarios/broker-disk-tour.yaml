# A script tries the promises of seedbed-broker(7) one by one, with durable topics.
# It judges packets, lists, metrics and the log.

title: The broker keeps its manual with durable topics
duration: "6 s"

nodes:
  count: 1
  program: broker

network:
  links: "delay 100us"

disk: {sync: "2 ms", jitter: "0"}

clients:
  - script_file: tours/broker_disk.lua

expect:
  script_file: tours/broker_log.lua
  criteria:
    - cases >= 28
    - node_inputs <= 1610
    - messages_sent <= 1560
    - disk_writes <= 442
    - disk_syncs <= 324
    - disk_reads <= 84
    - disk_written_bytes <= 118 KiB
