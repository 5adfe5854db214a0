# Three nodes lose power, one every five seconds, and never return. The seed
# chooses the size of the cluster. Of seven nodes, the rest is a majority and does
# everything. Of six, it answers only stale queries, and refuses commands.

title: Nodes fail one after the other
duration: 60 s

nodes:
  count: {choose: [6, 7]}
  program: platform

network:
  links: delay 2ms 1ms

clients:
  - {name: test, script_file: progressive-failure.lua, timeout: 5 s}

faults:
  timed:
    - {at: 5 s, kind: crash, nodes: n1}
    - {at: 10 s, kind: crash, nodes: n2}
    - {at: 15 s, kind: crash, nodes: n3}

expect:
  safety: true
  criteria: [adapted_ns <= 30 s, crashes >= 3]
