# A gateway finds a user service and an order service on two other nodes, and
# asks both at once. One correlation id then finds the events of all three.

title: A request passes through three microservices
duration: 30 s
end_when: [correlated_events >= 1]

nodes:
  count: 3
  program: platform
  memory: 2 GiB
  config: {services: registry events telemetry}

network:
  links: delay 5ms 4ms rate 1gbit

clients:
  - {name: apps, count: 3, on: all, script_file: microservices.lua, timeout: 5 s}

expect:
  safety: true
  criteria: [correlated_events >= 4, response_ns >= 75 ms, response_ns <= 200 ms]
