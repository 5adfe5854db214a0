# An auction is created through the first node of a slow ring. A bid is cast
# through the second, and appears in the state of the first.

title: A bid on one node appears on another
duration: 25 s

nodes:
  count: 3
  program: platform
  config: {election_timeout: 1..2 s, heartbeat: 200 ms}

network:
  topology: ring
  links: delay 55ms 45ms

clients:
  - name: test
    script_file: auction-across-nodes.lua
    timeout: 15 s

expect:
  safety: true
  criteria: [bid_visible_ns <= 5 s]
