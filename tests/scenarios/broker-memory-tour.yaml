# A script tries the promises of seedbed-broker(7) one by one, with topics in memory.
# It judges packets, lists, metrics and the log.

title: The broker keeps its manual with topics in memory
duration: "70 s"

nodes:
  count: 1
  program: broker

network:
  links: "delay 100us"

disk: {sync: "2 ms", jitter: "0"}

clients:
  - script_file: tours/broker_memory.lua

expect:
  script_file: tours/broker_log.lua
  criteria:
    - cases >= 36
    - node_inputs <= 2865
    - messages_sent <= 2048
    - disk_writes <= 4
