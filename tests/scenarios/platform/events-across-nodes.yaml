# A message is published through the first node of a slow ring. A subscriber at
# the second one gets it, and not the message of another topic before it.

title: A message crosses nodes
duration: 30 s

nodes:
  count: 3
  program: platform
  config: {services: registry events, election_timeout: 1..2 s, heartbeat: 200 ms}

network:
  topology: ring
  links: delay 55ms 45ms

clients:
  - {name: test, script_file: events-across-nodes.lua, timeout: 15 s}

expect:
  safety: true
  criteria: [delivery_ns <= 2 s]
