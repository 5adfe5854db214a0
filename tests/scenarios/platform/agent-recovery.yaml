# Two of five agents crash during a long task. The group notices, takes two new
# agents, and completes.

title: A group replaces two crashed agents
duration: 45 s

nodes:
  count: 3
  program: platform

network:
  links: delay 2ms 1ms

clients:
  - name: test
    script_file: agent-recovery.lua
    timeout: 5 s

expect:
  safety: true
  criteria: [detection_ns <= 5 s]
