# A script tries the promises of seedbed-broker(7) one by one, with durable topics.
# It judges packets, lists, metrics and the log.

title: The broker keeps its manual with durable topics
duration: "5 s"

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
    - cases >= 21
    - node_inputs <= 1285
    - messages_sent <= 1265
    - disk_writes <= 334
    - disk_syncs <= 253
    - disk_reads <= 56
    - disk_written_bytes <= 86 KiB
