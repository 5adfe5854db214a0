# The leader of two nodes removes itself while the other one is down, and restarts. Only
# it has the whole log, so it has to lead once more, although it is no member.

title: A Raft leader that restarts while it leaves
duration: "5 s"

nodes:
  count: 2
  program: raft-kv
  config: {check_quorum: off}

network:
  links: "delay 2ms 1ms"
  stream: {datagrams: false}

clients:
  - {think: "50 ms", timeout: "500 ms"}
  - {program: members, start: "1 s", stop: "1400 ms", think: "50 ms", config: {transfer: 1}}
  - {program: members, start: "1600 ms", stop: "1900 ms", think: "100 ms", config: {remove: 1}}

faults:
  timed:
    - {at: "1500 ms", kind: kill, nodes: n2, for: "1 s"}
    - {at: "2 s", kind: kill, nodes: n1, for: "100 ms"}

expect:
  safety: true
  recovery_within: "2 s"
