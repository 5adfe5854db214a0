# What all declared services share: JSON, watches, exports, keys, settings and the memory budget.
# The expected answers and events are those of the manual and the .proto files.

title: "A tour of the platform: cluster"
duration: 2 h
end_when: [finished >= 1]

nodes:
  count: 1
  program: platform
  config:
    snapshot_threshold: 20
    snapshot_trailing: 0
    cluster_events_kept: 8 KiB
    cluster_key_lifetime: 1 s
    cluster_key_memory: 1800 B
    gateway_hosts: n1

network: {links: delay 20us}
disk: {sync: 20 us}

clients:
  - {script_file: cluster-tour.lua, timeout: 30 s}

expect:
  safety: true
  criteria: [finished >= 1]
