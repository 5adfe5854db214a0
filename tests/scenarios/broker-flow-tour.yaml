# A script tries the promises of seedbed-broker(7) one by one, at its limits.
# It judges packets, lists, metrics and the log.

title: The broker keeps its manual at its limits
duration: "4 s"

nodes:
  count: 1
  program: broker

network:
  links: "delay 100us"

disk: {sync: "2 ms", jitter: "0"}

clients:
  - script_file: tours/broker_flow.lua

expect:
  script_file: tours/broker_log.lua
  criteria:
    - cases >= 11
    - node_inputs <= 2695
    - messages_sent <= 4360
    - disk_written_bytes <= 10200 B
