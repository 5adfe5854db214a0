# Subscribing registers a subscription, and publishing delivers to all whose
# patterns match, and to no other.

title: Topics keep their contract
duration: 20 s

nodes: {count: 3, program: platform}

network:
  links: delay 2ms 1ms

clients:
  - {name: test, script_file: events-contract.lua, timeout: 5 s}

expect:
  safety: true
  criteria: [delivery_ns <= 1 s, deliveries >= 3]
