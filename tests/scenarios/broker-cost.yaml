# What messages cost a single broker with a slow disk: packets, syncs, files and time.
# Old messages and silent producers must be forgotten, also after a full disk and a restart.

title: A single broker that may not waste anything
duration: "5 s"

nodes:
  count: 1
  program: broker
  config:
    durable: "yes"
    log_segment_size: "4 KiB"
    cache_size: "2 KiB"
    retention_size: "4 KiB"
    dedup_window: "200 ms"
    topic.jobs.routing: queue
    topic.news.retention_size: "1 MiB"
    topic.news.retention_age: "200 ms"

network:
  links: "delay 1ms"

disk: {sync: "10 ms", jitter: "0"}

clients:
  - {program: producer, think: "30 ms", stop: "4 s", config: {topics: jobs, batch: 4, backoff: "10 ms"}}
  - {program: producer, think: "30 ms", stop: "4 s", config: {topics: news, level: written, backoff: "10 ms"}}
  - {count: 8, program: producer, config: {topics: news, messages: 1}}
  - {program: producer, think: "100 ms", stop: "1 s", config: {topics: later, delayed: "100%", delay: "120 ms"}}
  - {count: 2, program: consumer, config: {topics: jobs, acks: cumulative, processing: "5 ms", backoff: "10 ms"}}
  - {program: consumer, config: {topics: "*", group: archive, from: oldest, backoff: "10 ms"}}

faults:
  timed:
    - {at: "1500 ms", kind: disk-full, nodes: n1, for: "400 ms"}
    - {at: "3 s", kind: stop, nodes: n1, amount: "200 ms", for: "10 ms"}

expect:
  safety: true
  drained_within: "500 ms"
  criteria:
    - broker-confirmed >= 285
    - broker-refused <= 76
    - broker-redelivered <= 0
    - served-confirm.mean <= 37 ms
    - served-end-to-end.mean <= 41 ms
    - service-gap <= 620 ms
    - node_inputs <= 1270
    - messages_sent <= 1265
    - sent_bytes <= 94 KiB
    - streams_opened <= 20
    - disk_writes <= 570
    - disk_syncs <= 365
    - disk_reads <= 335
    - disk_written_bytes <= 84 KiB
    - disk_max_bytes <= 23.5 KiB
    - disk_max_files <= 8
    - late_stops <= 0
