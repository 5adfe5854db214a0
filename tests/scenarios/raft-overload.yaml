# A hundred clients send the next request as soon as they have an answer, but
# slow disks and small messages allow only a few hundred operations per second.
# A service that accepts everything would answer no client in time. This one
# answers "busy" as soon as the waiting requests reach pending_max_bytes. So no
# queue grows (invariant B1), and the requests that it accepts are answered.

title: Three overloaded Raft nodes
duration: "4 s"

nodes:
  count: 3
  program: raft-kv
  config:
    batch_max_entries: "4"
    inflight_max: "2"
    pending_max_bytes: "4 KiB"

network:
  links: "delay 5ms 1ms"
  stream: {datagrams: false}

disk:
  sync: "10 ms"

clients:
  - {count: 100, think: "1 ms", keys: 100, mix: {write: 70, read: 30}, value_size: "100 B", timeout: "2 s"}

expect:
  duties: true
  elections: "1..1"
  criteria:
    - pending <= 90
    - inflight <= 8
    - memory <= 9 KiB   # pending_max_bytes, and the heads of 90 records
    - throughput >= 150/s
    - availability >= 99%
