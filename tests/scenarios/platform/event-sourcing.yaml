# One node stores the commands and events of an order. Another builds read
# models from them, and a third replays them into the order's state.

title: An order is rebuilt from its events
duration: 30 s
end_when: [aggregate_events >= 1]

nodes:
  count: 3
  program: platform
  memory: 2 GiB
  config: {services: events telemetry}

network:
  links: delay 5ms 4ms rate 1gbit

clients:
  - {name: apps, count: 3, on: all, script_file: event-sourcing.lua, timeout: 5 s}

expect:
  safety: true
  criteria: [aggregate_events >= 10, replay_ns <= 1 s]
