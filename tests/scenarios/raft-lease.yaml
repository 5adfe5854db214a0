# A leader reads without asking because a majority has just answered it. Here it
# cannot reach one of its two followers, which therefore wants to lead. The other
# one restarts again and again. It must remember that the leader counts on it.

title: Leases, and voters that restart
duration: "10 s"

nodes:
  count: 3
  program: raft-kv
  config:
    reads: lease
    election_timeout: "300..350 ms"
    heartbeat: "150 ms"
    check_quorum: {choose: ["on", "off"]}
    pre_vote: {choose: ["on", "off"]}

network:
  links: "delay 1ms 500us"
  stream: {datagrams: false}

disk:
  sync: "200..500 us"

clients:
  - {count: 1, rate: "5/s", keys: 2, mix: {write: 100}, timeout: "300 ms"}
  - {count: 4, rate: "100/s", keys: 2, mix: {read: 100}, timeout: "300 ms"}

faults:
  start: "1 s"
  stop: "9 s"
  overlap: 3
  random:
    - {kind: partition-bridge, every: "1 s", nodes: one, for: "0.5..1.5 s"}
    - {kind: kill, every: "100 ms", nodes: one, for: "1..5 ms"}

expect:
  duties: true
  elections: "1.."
