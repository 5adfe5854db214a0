# Reloads change every setting of a broker, between restarts. The consumers of jobs
# name their group: the group default would stay behind when the queue becomes fanout.

title: A broker whose settings change
duration: "9 s"

nodes:
  count: 1
  program: broker
  config:
    connection_timeout: "600 ms"
    drain_timeout: "100 ms"
    durable: "yes"
    max_deliveries: "4"
    topic.jobs.routing: queue
    topic.news.live.durable: "no"
    # A consumer would be refused for good if its topics could not be created.
    topic.market_data.durable: "no"
    topic.signals.durable: "yes"
    topic.execution.durable: "yes"

network:
  links: "delay 1ms 500us loss 0.5%"
  stream: {datagrams: false, retry: "30 ms", reset: "1 s"}

disk:
  sync: "0.5..8 ms"

clients:
  - program: producer
    rate: {choose: ["60/s", "15/s"], with: load}
    stop: "5 s"
    config: {topics: "jobs news.kept news.live", batch: 3, delayed: "10%", delay: "10..300 ms", backoff: "100 ms"}
  - program: producer
    rate: {choose: ["30/s", "8/s"], with: load}
    stop: "4 s"
    config: {topics: jobs, level: received, batch: 2, crash_every: "4 s", backoff: "100 ms"}
  # The type selects the topic. A topic in memory refuses the level synced.
  - program: producer
    rate: "15/s"
    stop: "4 s"
    config: {types: "1 20 40 41 100", level: {choose: [received, received, received, synced]}, backoff: "100 ms"}
  - program: consumer
    start: "0..1 s"
    config: {topics: "market_data signals execution", from: {choose: [oldest, time]}, backoff: "100 ms"}
  - count: 2
    program: consumer
    config: {topics: jobs, group: workers, processing: "0..20 ms", nack: "20%", poison: "3%",
             crash_every: "3 s", stall_every: "1 s", stall: "50..400 ms", calm: "4 s", backoff: "100 ms"}
  - program: consumer
    config: {topics: "news.* dead.>", group: archive, from: oldest, leave_every: "2 s", calm: "4 s", backoff: "100 ms"}
  - program: consumer
    config: {topics: "news.>", acks: {choose: [none, single]},
             stall_every: "1 s", stall: "50..400 ms", calm: "4 s", backoff: "100 ms"}
  - {program: lister, stop: "5 s", config: {pattern: "news.*", downtime: "0.1..1 s", backoff: "100 ms"}}

faults:
  stop: "4 s"
  swarm: {on: "60%"}
  random:
    - {kind: crash, every: "1 s", nodes: leader, for: "1..150 ms"}
    - {kind: stop, every: "2 s", amount: "300 ms", for: "10..200 ms"}
    - {kind: config, every: "1 s", for: "0.1..1 s", config: {max_deliveries: 1}}
    - {kind: config, every: "1 s", for: "0.1..1 s", config: {durable: "no"}}
    - {kind: config, every: "2 s", for: "0.1..1 s", config: {topic.news.live.durable: "yes"}}
    - {kind: config, every: "2 s", for: "0.1..1 s", config: {topic.jobs.routing: fanout}}
    - {kind: config, every: "4 s", for: "0.1..1 s", config: {max_deliveries: 0, dedup_window: "100 ms"}}
    - {kind: config, every: "4 s", for: "0.1..1 s", config: {max_connections: 3, max_topics: 1, max_groups: 1}}
    - {kind: config, every: "4 s", for: "0.1..1 s", config: {auto_create_topics: "no", drain_timeout: "0 s"}}
    - {kind: config, every: "4 s", for: "0.1..1 s", config: {connection_timeout: "300 ms", ack_timeout: "20 ms"}}
    - {kind: config, every: "4 s", for: "0.1..1 s", config: {memory_limit: "16 KiB", buffer_bytes: "4 KiB"}}
    - {kind: config, every: "4 s", for: "0.1..1 s", config: {cache_size: "0 B", log_segment_size: "512 B"}}
    - {kind: config, every: "4 s", for: "0.1..1 s", config: {retention_size: "0 B", retention_age: "0 s"}}
    - {kind: config, every: "4 s", for: "0.1..1 s", config: {consumer_window: "512 B", slow_consumer_timeout: "10 ms"}}
    - {kind: config, every: "8 s", for: "0.1..1 s", config: {buffer_size: 4, when_full: drop_oldest}}
    - {kind: config, every: "4 s", for: "0.1..1 s", config: {buffer_size: 4, when_full: spill}}
    - {kind: config, every: "8 s", for: "0.1..1 s", config: {max_message_size: "10 B"}}
    - {kind: config, every: "8 s", for: "0.1..1 s", config: {validation: security}}

buggify: {choose: [on, off]}

expect:
  safety: true
  drained_within: "3 s"
