# Sites, users, limits, URLs, WebSockets, the page of metrics, and calls on the wire.
# The expected answers and events are those of the manual and the .proto files.

title: "A tour of the platform: gateway"
duration: 2 h
end_when: [finished >= 1]

nodes:
  count: 1
  program: platform
  config:
    snapshot_threshold: 20
    snapshot_trailing: 0
    gateway_hosts: n1 friend:80
    cluster_key_memory: 1 KiB
    cluster_events_kept: 4 KiB

network: {links: delay 20us}
disk: {sync: 20 us}

clients:
  - {script_file: gateway-tour.lua, timeout: 30 s}

expect:
  safety: true
  criteria: [finished >= 1]
