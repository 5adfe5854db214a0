# A script tries the promises of seedbed-broker(7) one by one, after damage.
# It judges packets, lists, metrics and the log.

title: The broker keeps its manual after damage
duration: "2 s"

nodes:
  count: 1
  program: broker

network:
  links: "delay 100us"

disk: {sync: "2 ms", jitter: "0"}

clients:
  - script_file: tours/broker_damage.lua

faults: {beyond_budget: true}

expect:
  script_file: tours/broker_log.lua
  criteria:
    - cases >= 12
