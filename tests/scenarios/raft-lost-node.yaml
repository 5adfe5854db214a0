# Node 1 is lost for good, and one request puts node 4 in its place while clients work.
# Then node 2 is lost as well, so the cluster goes on only if node 4 has a vote.

title: A lost Raft node is replaced
duration: "7 s"

nodes:
  count: 4
  program: raft-kv
  config: {founders: "3", snapshot_threshold: "50", snapshot_trailing: "5"}

network:
  links: "delay 2ms 1ms"

clients:
  - {count: 3, think: "20 ms", keys: 20, timeout: "500 ms"}
  - {program: members, start: "2 s", think: "10 s", timeout: "2 s", config: {add: 4, remove: 1}}

faults:
  timed:
    - {at: "1 s", kind: crash, nodes: n1}
    - {at: "4 s", kind: crash, nodes: n2}

expect:
  duties: true
  safety: true
  linearizable: true
  recovery_within: "2500 ms"
