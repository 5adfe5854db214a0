# From 3 s on, the leader can send but receives nothing. It must step down (Raft
# thesis, section 6.2), so that the other four, which hear each other, can elect
# a new leader. A leader that stayed would keep them quiet with its heartbeats,
# while nothing is committed. This stopped Cloudflare's control plane on
# 2020-11-02.

title: A Raft leader that receives nothing
duration: "12 s"

nodes:
  count: 5
  program: raft-kv

network:
  links: "delay 2ms 1ms"
  stream: {datagrams: false}

clients:
  - count: 3
    rate: "20/s"
    mix: {read: 40, write: 50, cas: 10}
    timeout: "1 s"

faults:
  timed:
    - {at: "3 s", kind: partition-one-way, nodes: followers, to: leader}

expect:
  duties: true
  elections: "2.."
  recovery_within: "2 s"
