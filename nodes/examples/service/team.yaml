# Three nodes found a cluster. Heartbeats make the other two voters, and the captain
# changes whenever its heartbeat runs out. team.h says how to build team.so.

title: Two services on one log, under faults
duration: "10 s"

nodes:
  count: 5
  program: ./team.so
  clock: {offset: "100 ms", drift: "200 ppm"}
  config: {founders: "3", snapshot_threshold: "40", snapshot_trailing: "4"}

network:
  links: "delay 2ms 1ms loss 0.5%"

clients:
  - {count: 2, program: team, think: "30 ms", timeout: "1 s"}

faults:
  start: "500 ms"
  stop: "7 s"
  budget: quorum
  random:
    - {kind: crash, every: "2 s", nodes: one, for: "100..1000 ms"}
    - {kind: kill, every: "3 s", nodes: leader, for: "50..800 ms"}
    - {kind: stop, every: "3 s", nodes: leader, for: "50..800 ms"}
    - {kind: partition, every: "4 s", nodes: leader, for: "0.3..1 s"}
    - {kind: clock-step, every: "2 s", nodes: leader, amount: "-500..500 ms"}

expect:
  safety: true
  liveness: {within: "2.5 s", core: all}
