# A process registers through the first node of a slow ring. The other two nodes
# find it at once, and no longer after it has left.

title: A name is the same on all nodes
duration: 30 s

nodes:
  count: 3
  program: platform
  config: {services: registry events, election_timeout: 1..2 s, heartbeat: 200 ms}

network:
  topology: ring
  links: delay 55ms 45ms

clients:
  - {name: test, script_file: registry-across-nodes.lua, timeout: 15 s}

expect:
  safety: true
  criteria: [lookups >= 2]
