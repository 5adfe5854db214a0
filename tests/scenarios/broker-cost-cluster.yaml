# What messages cost three brokers. The leader is cut off for so long that it replaces its
# topics by a snapshot, in many pieces. Then the new leader stops.

title: A cluster of brokers that may not waste anything
duration: "7 s"

nodes:
  count: 3
  program: broker
  config:
    durable: "yes"
    retention_size: "4 KiB"
    snapshot_threshold: "50"
    snapshot_trailing: "10"
    snapshot_chunk: "512 B"
    segment_size: "8 KiB"
    topic.jobs.routing: queue

network:
  links: "delay 1ms"

disk: {jitter: "0"}

clients:
  - {program: producer, start: "1 s", think: "20 ms", config: {topics: jobs, batch: 2, messages: 160, backoff: "20 ms"}}
  - {program: producer, start: "1 s", think: "50 ms", config: {topics: news, messages: 40, backoff: "20 ms"}}
  - {program: consumer, start: "900 ms", config: {topics: jobs, backoff: "20 ms"}}
  - {program: consumer, start: "900 ms", config: {topics: "*", group: archive, from: oldest, backoff: "20 ms"}}

faults:
  timed:
    - {at: "1300 ms", kind: partition, nodes: leader, to: followers, for: "1 s"}
    - {at: "2600 ms", kind: stop, nodes: leader, amount: "200 ms", for: "100 ms"}

expect:
  safety: true
  drained_within: "500 ms"
  criteria:
    - broker-confirmed >= 200
    - confirm.p50 <= 5.2 ms
    - end-to-end.p50 <= 5.2 ms
    - commits <= 400
    - node_inputs <= 4300
    - messages_sent <= 3100
    - sent_bytes <= 210 KiB
    - disk_syncs <= 1250
    - disk_written_bytes <= 240 KiB
    - disk_max_bytes <= 32 KiB
    - late_stops <= 0
