# Counters, gauges and histograms, with their labels, sums and limits.
# The expected answers and events are those of the manual and the .proto files.

title: "A tour of the platform: telemetry"
duration: 2 h
end_when: [finished >= 1]

nodes:
  count: 1
  program: platform
  config:
    snapshot_threshold: 20
    snapshot_trailing: 0
    telemetry_retention: 2 s
    telemetry_series_max: 300

network: {links: delay 20us}
disk: {sync: 20 us}

clients:
  - {script_file: telemetry-tour.lua, timeout: 30 s}

expect:
  safety: true
  criteria: [finished >= 1]
