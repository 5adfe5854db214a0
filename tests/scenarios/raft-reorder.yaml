# Packets overtake each other all the time, but none is lost. A follower keeps
# what came too early, so hardly anything is sent twice, and operations take
# little more than two round trips.

title: Five Raft nodes whose packets overtake each other
duration: "5 s"

nodes:
  count: 5
  program: raft-kv

network:
  links: "delay 10ms 8ms"
  stream: {datagrams: false}

clients:
  - {count: 4, rate: "60/s", keys: 40, start: "1 s"}

expect:
  duties: true
  elections: "1..1"
  criteria:
    - messages-per-operation <= 8
    - sent_bytes <= 360 KiB
    - latency.p99 <= 130 ms
    - latency.mean <= 49 ms
    - converged
