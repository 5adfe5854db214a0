# Seventy members: nodes leave, come back and replace each other, and leaders fail.

title: Seventy Raft nodes
duration: "2 s"

nodes:
  count: 70
  program: raft-kv
  config: {founders: "69", snapshot_threshold: "20", snapshot_trailing: "5"}

network:
  links: "delay 1ms 500us"

clients:
  - {rate: "20/s", keys: 8, timeout: "500 ms"}
  - {program: members, think: "200 ms", timeout: "500 ms", config: {spare: 70}}

faults:
  timed:
    - {at: "1 s", kind: kill, nodes: leader, for: "500 ms"}

expect:
  safety: true
  linearizable: true
  elections: "1.."
