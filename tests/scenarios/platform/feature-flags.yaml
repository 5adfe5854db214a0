# Twenty writers flip five feature flags while ten readers time their reads.
# A writer reads its own value back, unless a later update has replaced it.

title: Feature flags change under load
duration: 40 s
end_when: [elapsed_ns >= 1 ns]

nodes:
  count: 1
  program: platform
  memory: 8 GiB
  service_time: 20 us
  config: {services: config telemetry}

clients:
  - {name: apps, on: all, script_file: feature-flags.lua}

expect:
  safety: true
  criteria:
    - updates >= 500
    - reads >= 1000
    - average_read_ns <= 9999 us
    - elapsed_ns <= 30 s
    - own_value_read >= 1
    - later_value_read >= 1
