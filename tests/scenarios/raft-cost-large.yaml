# What a quiet cluster costs while small entries fit into datagrams and large ones
# travel by stream. Nothing is left to chance but the order of the clients, so the
# criteria are narrow: they notice a message more, and an answer that comes later.

title: Three Raft nodes that replicate large values at an even rate
duration: "2 s"

nodes:
  count: 3
  program: raft-kv
  config:
    snapshot_threshold: "1000000"
    inflight_max: "16"

network:
  links: "delay 2ms rate 1gbit"
  stream: {retry: "20 ms", reset: "300 ms"}

disk:
  jitter: "0"

clients:
  - {count: 2, think: "20 ms", keys: 4, value_size: "66 KiB", mix: {write: 100}, start: "400 ms", stop: "1800 ms"}
  - {count: 3, think: "5 ms", keys: 10, mix: {write: 100}, start: "400 ms", stop: "1800 ms"}

expect:
  duties: true
  elections: "1..1"
  criteria:
    - operations_ok >= 358
    - latency.mean <= 11.9 ms
    - latency.p99 <= 25 ms
    - latency.max <= 54 ms # the first large values meet TCP's slow start
    - messages_sent <= 2350
    - sent_bytes <= 16.5 MiB
    - disk_syncs <= 1160
    - disk_written_bytes <= 16 MiB
    - converged
