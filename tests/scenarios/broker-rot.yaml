# Bits flip in the log of a single broker. It finds them at a start, or when it reads
# messages for a consumer that comes late. Only the damaged records may be lost; the
# broker has to log them, and to tell the groups what they have missed.

title: A single broker whose disk flips bits
duration: "7 s"

nodes:
  count: 1
  program: broker
  config:
    connection_timeout: "1 s"
    durable: "yes"
    log_segment_size: {choose: ["2 KiB", "16 KiB", "1 MiB"]}
    cache_size: {choose: ["0 B", "1 MiB"]}
    retention_size: {choose: ["16 KiB", "1 MiB"]}
    max_deliveries: "3"
    dedup_window: {choose: ["500 ms", "10 min", "10 min"]}

network:
  links: "delay 1ms 500us"
  stream: {datagrams: false}

clients:
  - count: 2
    program: producer
    rate: "30/s"
    stop: "4 s"
    config: {topics: events, batch: 3, size: "100 B", size_max: "400 B", backoff: "100 ms"}
  # It falls silent while the clock may be ahead.
  - {program: producer, rate: "10/s", stop: "1400 ms", config: {topics: events, backoff: "100 ms"}}
  - program: consumer
    config: {topics: events, group: prompt, from: oldest, acks: shuffled, nack: "5%", backoff: "100 ms"}
  - program: consumer
    config: {topics: events, group: rare, from: oldest, acks: cumulative,
             leave_every: "200 ms", downtime: "1..1.5 s", calm: "3 s", backoff: "100 ms"}
  - program: consumer
    start: "4 s"
    config: {topics: "events dead.>", from: oldest, acks: none, backoff: "100 ms"}
  - {program: consumer, start: "2 s", config: {topics: events, from: offset, offset: 4, backoff: "100 ms"}}
  - {program: consumer, start: "3 s", config: {topics: events, from: time, ago: "1 s", backoff: "100 ms"}}

faults:
  start: "200 ms"
  stop: "4 s"
  beyond_budget: true
  # For a while, records get times that are far in the future.
  timed:
    - {at: "0.3..1 s", kind: clock-step, nodes: n1, amount: {choose: ["2 min", "1 ms"], with: ahead}}
    - {at: "1.5..2.5 s", kind: clock-step, nodes: n1, amount: {choose: ["-2 min", "-1 ms"], with: ahead}}
  random:
    - {kind: disk-bit-flip, every: "700 ms", file: broker-}
    - {kind: crash, every: "2 s", for: "10..100 ms"}
    - {kind: stop, every: "2 s", amount: "300 ms", for: "10..100 ms"}

expect:
  safety: true
  drained_within: "2 s"
