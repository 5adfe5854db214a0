# The store of events with its queries and limits; topics and subscriptions.
# The expected answers and events are those of the manual and the .proto files.

title: "A tour of the platform: events"
duration: 2 h
end_when: [finished >= 1]

nodes:
  count: 1
  program: platform
  config:
    snapshot_threshold: 20
    snapshot_trailing: 0
    events_retention: 5 s
    events_memory: 64 KiB

network: {links: delay 20us}
disk: {sync: 20 us}

clients:
  - {script_file: events-tour.lua, timeout: 30 s}

expect:
  safety: true
  criteria: [finished >= 1]
