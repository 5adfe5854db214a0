# The four kinds of auction, payments, and an hour of reports.
# The expected answers and events are those of the manual and the .proto files.

title: "A tour of the platform: economics"
duration: 2 h
end_when: [finished >= 1]

nodes:
  count: 1
  program: platform
  config:
    snapshot_threshold: 20
    snapshot_trailing: 0
    economics_retention: 65 min
    heartbeat: 5 s
    election_timeout: 15..20 s

network: {links: delay 20us}
disk: {sync: 20 us}

clients:
  - {script_file: economics-tour.lua, timeout: 30 s}

expect:
  safety: true
  criteria: [finished >= 1]
