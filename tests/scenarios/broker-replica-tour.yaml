# A script tries the promises of seedbed-broker(7) one by one, at followers.
# It judges packets, lists, metrics and the log.

title: The broker keeps its manual at followers
duration: "8 s"

nodes:
  count: 3
  program: broker
  config: {segment_size: "4 KiB", snapshot_chunk: "4 KiB"}

network:
  links: "delay 100us"

disk: {sync: "2 ms", jitter: "0"}

clients:
  - script_file: tours/broker_replica.lua

expect:
  script_file: tours/broker_log.lua
  criteria:
    - cases >= 3
    - commits <= 56
    - node_inputs <= 2050
