# Four small topics, one for each value of when_full. Consumers stall, so the topics
# fill up. Only drop_oldest and a slow private group may lose messages, and their
# consumers have to be told how many. Most seeds keep the topics in memory.
# Late in the run, new topics replace idle ones, because max_topics is reached.

title: Full topics and slow consumers
duration: {lan: "15 s", wan: "30 s"}

nodes:
  count: 1
  program: broker
  config:
    connection_timeout: "1 s"
    durable: {choose: ["no", "no", "yes"]}
    buffer_size: {choose: ["8", "24"]}
    buffer_bytes: {choose: ["4 KiB", "1 MiB", "1 MiB"]}
    memory_limit: {choose: ["16 KiB", "1 GiB", "1 GiB"]}
    cache_size: {choose: ["0 B", "1 MiB"]}
    log_segment_size: "2 KiB"
    consumer_window: "512 B"
    retention_size: {choose: ["0 B", "1 MiB"]}
    slow_consumer_timeout: "100 ms"
    ack_timeout: {choose: ["200 ms", "30 s"]}
    max_topics: {choose: ["7", "7", "8"]}
    topic.reply.*.durable: "no"
    topic.block.when_full: block
    topic.reject.when_full: reject
    topic.drop.when_full: drop_oldest
    topic.spill.when_full: spill

network:
  links: {choose: [&lan "delay 1ms 500us loss 0.5%", *lan, *lan, *lan, *lan, *lan, *lan, "delay 40ms 10ms loss 1%"]}
  stream: {datagrams: false, retry: "30 ms", reset: "1 s"}

clients:
  - program: producer
    rate: "40/s"
    stop: "3 s"
    config: {topics: block, batch: 3, size: "0 B", size_max: "200 B", backoff: "100 ms"}
  - program: producer
    rate: "120/s"
    stop: "3 s"
    config: {topics: "reject drop spill", batch: 4, priorities: {choose: ["1", "3"]},
             delayed: {choose: ["0%", "10%"]}, delay: "10..200 ms", backoff: "100 ms"}
  - program: consumer
    config: {topics: "*", acks: none, backoff: "100 ms"}
  - program: consumer
    config: {topics: "*", acks: {choose: [none, single]}, prefetch: 4,
             stall_every: "500 ms", stall: "200..900 ms", calm: "3 s", backoff: "100 ms"}
  - program: consumer
    config: {topics: "block reject drop spill", group: workers, acks: {choose: [none, cumulative, shuffled]},
             stall_every: "1 s", stall: "100..600 ms", crash_every: "2 s", calm: "3 s", backoff: "100 ms"}
  - {program: producer, rate: "4/s", stop: "2 s", config: {topics: "reply.a reply.b reply.c", backoff: "100 ms"}}
  - {program: producer, rate: "5/s", start: "10..13 s", config: {topics: "reply.d reply.e reply.f reply.g", messages: 8}}
  - {program: consumer, config: {topics: "reply.*", acks: {choose: [none, single]}, backoff: "100 ms"}}
  - {program: lister, stop: "5 s", config: {downtime: "0.1..1 s", backoff: "100 ms"}}

faults:
  stop: "3 s"
  swarm: {on: "50%"}
  random:
    - {kind: kill, every: "3 s", for: "10..100 ms"}
    - {kind: stop, every: "3 s", amount: "500 ms", for: "10..100 ms"}
    - {kind: partition, every: "3 s", nodes: n1, to: clients, for: "0.2..1.2 s"}
    - {kind: disk-full, every: "2 s", for: "50..400 ms"}
    - {kind: disk-eio, every: "2 s", file: spill-, for: "50..300 ms"}
    - {kind: memory, every: "3 s", amount: "16..64 KiB", for: "200..800 ms"}

expect:
  safety: true
  # On a WAN, the small windows pass only a few messages in each round trip.
  drained_within: {lan: "3 s", wan: "25 s"}
