# For 45 s, the tables fill 90 % of each node's memory, and half of the links take
# 500 to 2000 ms. For ten of these seconds, a node is cut off. The nodes answer
# "busy" to what does not fit, and clients try again.
#
# pressure_percent is the share of samples in which a node uses over 95 % of its memory.

title: Little memory, slow links and a partition under load
duration: 120 s

nodes:
  count: 5
  program: platform
  config: {election_timeout: 5..10 s, heartbeat: 200 ms, events_memory: 4 MiB}

network:
  links: delay 2ms 1ms

clients:
  - {name: test, script_file: chaos-memory.lua, timeout: 30 s}

expect:
  safety: true
  criteria:
    - attempted >= 800
    - availability_percent >= 70
    - errors_per_million <= 50000
    - pressure_percent <= 80
    - memory_percent <= 100
    - shed >= 1
    - consistency_percent >= 100
