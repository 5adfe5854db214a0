# A WebSocket gets each change of an experiment's state, once and in order.

title: Updates over a WebSocket
duration: 3 min
end_when: [finished >= 1]

nodes:
  count: 3
  program: platform
  config:
    gateway_users: admin:admin-password:admin
    gateway_secret: only-for-tests-0123456789abcdefghij

network:
  links: delay 2ms 1ms

clients:
  - {name: test, script_file: experiment-updates.lua, timeout: 5 s}
  - {name: generator, script_file: generator.lua, background: true}
  - name: collectors
    count: 2
    script_file: collector.lua
    config: {processes: 100, metrics_per_second: 1000}
    background: true

expect:
  safety: true
  criteria: [running_seen_ns <= 2 min]
