# docs/simulate/services.md says how to build bank.so.

title: A bank under crashes, partitions and pauses
duration: "20 s"

nodes:
  count: 3
  program: ./bank.so
  config: {snapshot_threshold: "10", snapshot_trailing: "2"}

network:
  links: "delay 2ms 1ms loss 0.5%"

clients:
  - {count: 3, script_file: bank.lua, timeout: "12 s"}

faults:
  start: "500 ms"
  stop: "7 s"
  budget: quorum
  random:
    - {kind: crash, every: "2 s", nodes: one, for: "100..1000 ms"}
    - {kind: kill, every: "3 s", nodes: leader, for: "50..800 ms"}
    - {kind: pause, every: "3 s", nodes: one, for: "50..1200 ms"}
    - {kind: partition, every: "3 s", nodes: leader, for: "0.3..1.5 s"}

expect:
  safety: true
