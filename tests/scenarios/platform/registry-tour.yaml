# Names, leases, health and pages of the registry.
# The expected answers and events are those of the manual and the .proto files.

title: "A tour of the platform: registry"
duration: 2 h
end_when: [finished >= 1]

nodes:
  count: 1
  program: platform
  config:
    snapshot_threshold: 20
    snapshot_trailing: 0
    registry_lease: 2 s

network: {links: delay 20us}
disk: {sync: 20 us}

clients:
  - {script_file: registry-tour.lua, timeout: 30 s}

expect:
  safety: true
  criteria: [finished >= 1]
