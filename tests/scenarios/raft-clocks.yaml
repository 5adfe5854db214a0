# Clocks that differ, drift and jump. They may influence how soon Raft elects a
# leader, but not its safety.

title: Five Raft nodes with wrong clocks
duration: "15 s"

nodes:
  count: 5
  program: raft-kv
  clock: {offset: "10 s", drift: "1000 ppm"}

network:
  links: "delay 2ms 1ms"

clients:
  - {count: 3, rate: "20/s"}

faults:
  start: "1 s"
  stop: "12 s"
  timed:
    - {at: "5 s", kind: clock-step, nodes: all, amount: "-1 h"}
    - {at: "7 s", kind: clock-step, nodes: leader, amount: "1 h"}
  random:
    - {kind: clock-step, every: "1 s", nodes: one, amount: "-5..5 s"}
    - {kind: clock-drift, every: "3 s", nodes: one, amount: "-50000..50000 ppm", for: "1..4 s"}
    - {kind: pause, every: "4 s", nodes: one, for: "200..600 ms"}

expect:
  duties: true
  elections: "1.."
  recovery_within: "5 s"
