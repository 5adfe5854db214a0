# A developer's day on one machine: read the configuration, store events,
# count builds and time a run of the tests.

title: A development workflow on one node
duration: 30 s
end_when: [workflow_ns >= 1 ns]

nodes:
  count: 1
  program: platform
  memory: 8 GiB
  config: {services: config events telemetry}

clients:
  - {name: apps, on: all, script_file: dev-workflow.lua}

expect:
  safety: true
  criteria: [file_changes >= 50, workflow_ns >= 100 ms, workflow_ns <= 5 s]
