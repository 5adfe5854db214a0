# A thousand connections each create an experiment at the same time. Every node
# then has each of them, under an id of its own.

title: A thousand creations at once
duration: 1 min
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
  - {name: test, script_file: experiment-consistency.lua, timeout: 5 s}
  - {name: generator, script_file: generator.lua, background: true}
  - name: collectors
    count: 1
    script_file: collector.lua
    config: {processes: 100, metrics_per_second: 1000}
    background: true

expect:
  safety: true
  criteria: [stored >= 1000]
