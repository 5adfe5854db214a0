# Locks, elections, barriers, votes, groups and shares, with their deadlines.
# The expected answers and events are those of the manual and the .proto files.

title: "A tour of the platform: coordination"
duration: 2 h
end_when: [finished >= 1]

nodes:
  count: 1
  program: platform
  config:
    snapshot_threshold: 20
    snapshot_trailing: 0
    coordination_agent_lease: 2 s
    coordination_session_time: 5 s
    coordination_sessions_max: 2
    coordination_retention: 1 s

network: {links: delay 20us}
disk: {sync: 20 us}

clients:
  - {script_file: coordination-tour.lua, timeout: 30 s}

expect:
  safety: true
  criteria: [finished >= 1]
