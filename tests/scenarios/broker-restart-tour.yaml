# A script tries the promises of seedbed-broker(7) one by one, across restarts.
# It judges packets, lists, metrics and the log.

title: The broker keeps its manual across restarts
duration: "3 s"

nodes:
  count: 1
  program: broker

network:
  links: "delay 100us"

disk: {sync: "2 ms", jitter: "0", size: "256 KiB"}

clients:
  - script_file: tours/broker_restart.lua

faults: {beyond_budget: true}

expect:
  may_idle: [faults.ordered]  # one case demands that no read meets its fault
  script_file: tours/broker_log.lua
  criteria:
    - cases >= 15
    - node_inputs <= 735
    - disk_writes <= 152
    - disk_syncs <= 101
    - disk_reads <= 58
