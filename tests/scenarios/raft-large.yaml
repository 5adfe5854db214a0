# Entries that are too large for a datagram travel by stream, and small ones
# follow them there. Nothing is lost, so nothing has to be sent twice.

title: Three Raft nodes with large and small values
duration: "4 s"

nodes:
  count: 3
  program: raft-kv

network:
  links: "delay 2ms"

disk:
  jitter: "0"

clients:
  - {think: "40 ms", keys: 2, value_size: "70 KiB", start: "1 s", mix: {write: 1}}
  - {think: "40 ms", keys: 2, start: "1 s", mix: {read: 1}}
  - {count: 2, think: "10 ms", keys: 40, start: "1 s", mix: {write: 1}}

expect:
  duties: true
  elections: "1..1"
  criteria:
    - latency.mean <= 9.8 ms
    - latency.p99 <= 20 ms
    - latency.max <= 48 ms # the first large values meet TCP's slow start
    - messages_sent <= 2800
    - sent_bytes <= 17 MiB
    - disk_writes <= 1360
    - disk_written_bytes <= 13 MiB
