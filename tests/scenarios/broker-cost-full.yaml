# What full topics cost. One consumer is too slow for each of them. It may hold up the
# others only for slow_consumer_timeout, and no more messages than necessary may be
# dropped, refused or written to the disk.

title: Full topics that may not waste anything
duration: "4 s"

nodes:
  count: 1
  program: broker
  config:
    durable: "no"
    buffer_size: "16"
    cache_size: "1 KiB"
    log_segment_size: "2 KiB"
    retention_size: "0 B"
    slow_consumer_timeout: "100 ms"
    topic.block.when_full: block
    topic.reject.when_full: reject
    topic.drop.when_full: drop_oldest
    topic.bytes.when_full: drop_oldest
    topic.bytes.buffer_bytes: "4 KiB"
    topic.spill.when_full: spill

network:
  links: "delay 1ms"

disk: {jitter: "0"}

clients:
  - {program: producer, think: "20 ms", stop: "2 s", config: {topics: block, batch: 2}}
  - {program: producer, think: "20 ms", stop: "2 s", config: {topics: reject, batch: 2}}
  - {program: producer, think: "20 ms", stop: "2 s", config: {topics: drop, batch: 2}}
  - {program: producer, think: "20 ms", stop: "2 s", config: {topics: bytes, size: "400 B"}}
  - {program: producer, think: "20 ms", stop: "1 s", config: {topics: spill, batch: 2}}
  - {program: consumer, config: {topics: block, group: fast}}
  - {program: consumer, config: {topics: block, prefetch: 1, processing: "50 ms"}}
  - {program: consumer, config: {topics: "reject drop bytes", group: slow, prefetch: 1, processing: "20 ms"}}
  - {program: consumer, config: {topics: spill, prefetch: 1, processing: "20 ms"}}

expect:
  safety: true
  drained_within: "1500 ms"
  criteria:
    - broker-confirmed >= 580
    - broker-refused <= 138
    - broker-refused >= 130
    - broker-missed <= 315
    - backlog.max <= 48
    - served-confirm.mean <= 2.35 ms
    - node_inputs <= 1260
    - messages_sent <= 2700
    - sent_bytes <= 191 KiB
    - disk_syncs <= 48
    - disk_reads <= 12
    - disk_written_bytes <= 9 KiB
    - disk_max_files <= 4
    - disk_removals >= 5
