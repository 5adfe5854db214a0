# A single broker under faults of all kinds, for sweeps: power losses with torn
# writes, kills, stops, full and failing disks, bad links to the clients, new
# settings and jumps of the clock. Clients crash, vanish, leave and stall. Files,
# caches and buffers are tiny, so that their limits are reached.

title: A single broker with faults of all kinds
duration: {lan: "11 s", wan: "31 s"}

nodes:
  count: 1
  program: broker
  clock: {offset: "50 ms", drift: "200 ppm"}
  config:
    connection_timeout: {choose: ["600 ms", "1500 ms"]}
    drain_timeout: "100 ms"
    durable: "yes"
    log_segment_size: {choose: ["512 B", "4 KiB", "1 MiB"]}
    cache_size: {choose: ["0 B", "1 KiB", "1 MiB"]}
    consumer_window: {choose: ["512 B", "64 KiB"]}
    retention_size: {choose: ["0 B", "4 KiB", "1 MiB"]}
    buffer_size: {choose: ["16", "1000", "1000"]}
    when_full: {choose: [block, reject]}
    ack_timeout: {choose: ["150 ms", "30 s"]}
    max_deliveries: {choose: ["2", "4"]}
    dedup_window: {choose: ["500 ms", "10 min", "10 min"]}
    topic.jobs.routing: queue
    topic.jobs.max_message_size: "590 B"
    topic.news.live.durable: "no"
    topic.temp.live.durable: "no"

network:
  links: {choose: [&lan "delay 1ms 500us loss 0.5% duplicate 1% reorder 2%", *lan, *lan, *lan,
                   *lan, *lan, *lan, "delay 40ms 10ms loss 1%"]}
  stream: {datagrams: false, retry: "30 ms", reset: {choose: ["200 ms", "1 s"]}, read: {choose: [none, none, "2 KiB"]}}

disk:
  sync: "0.5..8 ms"
  jitter: "2 ms"

clients:
  - program: producer
    rate: {choose: ["60/s", "15/s"], with: load}
    stop: "4 s"
    config: {topics: jobs, batch: 3, size: "0 B", size_max: "600 B", priorities: {choose: ["1", "3"]},
             delayed: "10%", scheduled: "5%", delay: {choose: ["10..300 ms", "10..1500 ms"]}, backoff: "100 ms"}
  - program: producer
    rate: {choose: ["40/s", "10/s"], with: load}
    stop: "4 s"
    config: {topics: "jobs news.kept", level: {choose: [received, written, written]}, batch: 2,
             crash_every: "4 s", backoff: "100 ms"}
  - program: producer
    rate: {choose: ["40/s", "10/s"], with: load}
    stop: "5500 ms"
    config: {topics: "news.kept news.live", batch: 4, leave_every: "4 s", backoff: "100 ms"}
  - count: 2
    program: consumer
    config: {topics: jobs, acks: {choose: [single, cumulative, shuffled]}, prefetch: {choose: ["2", "16"]},
             processing: "0..4 ms", nack: "5%", nack_delay: {choose: ["0 ms", "0..100 ms", "0..500 ms"]},
             poison: "3%", on_poison: {choose: [nack, reject, crash]}, downtime: "5..50 ms", touch: {choose: ["0%", "30%"]},
             crash_every: "3 s", vanish_every: "4 s", leave_every: "3 s",
             # In the second range, acknowledgements race with ack_timeout.
             stall_every: "2 s", stall: {choose: ["50..400 ms", "145..200 ms"]},
             calm: "4 s", backoff: "100 ms"}
  - program: consumer
    config: {topics: "news.* dead.>", group: archive, from: oldest, acks: cumulative,
             leave_every: "2 s", calm: "4 s", backoff: "100 ms"}
  - program: consumer
    start: "0..1 s"
    config: {topics: "news.>", from: {choose: [new, oldest]}, acks: {choose: [none, single]}, prefetch: 3,
             processing: "0..20 ms", stall_every: "1 s", stall: "50..400 ms", calm: "4 s", backoff: "100 ms"}
  - program: consumer
    config: {topics: "news.>", acks: {choose: [single, cumulative, shuffled]}, prefetch: 16,
             processing: "0..4 ms", nack: "3%", nack_delay: "0..300 ms", backoff: "100 ms"}
  - {program: lister, stop: "5 s", config: {downtime: "0.1..1 s", backoff: "100 ms"}}
  # The topics temp.* are purged and deleted, and so is the group visitors.
  - {program: producer, rate: "20/s", stop: "5 s", config: {topics: "temp.a temp.b temp.live", batch: 2, backoff: "100 ms"}}
  - program: consumer
    config: {topics: "temp.*", group: {choose: [keepers, keepers, ""]}, from: oldest, prefetch: 4, processing: "0..30 ms",
             nack: "5%", stall_every: "1 s", stall: "50..400 ms", calm: "4 s", backoff: "100 ms"}
  - program: consumer
    config: {topics: {choose: [temp.a, "temp.*"]}, group: visitors, leave_every: "300 ms", downtime: "0.1..1.5 s",
             calm: "4 s", backoff: "100 ms"}
  - {program: admin, stop: {choose: ["2 s", "4 s"]}, config: {downtime: "10..500 ms", backoff: "100 ms",
     purge: "temp.a temp.live", delete: "temp.a temp.b temp.live", delete_group_from: "temp.a temp.*", group: visitors}}

faults:
  stop: "4 s"
  swarm: {on: "70%", strength: "0.5..2"}
  random:
    - {kind: crash, every: "1 s", for: "1..150 ms"}
    - {kind: kill, every: "2 s", for: "1..150 ms"}
    - {kind: stop, every: "3 s", amount: "300 ms", for: "10..200 ms"}
    - {kind: pause, every: "5 s", for: "20..700 ms"}
    - {kind: partition, every: "4 s", nodes: n1, to: clients, for: "50..700 ms"}
    - {kind: partition-one-way, every: "4 s", nodes: n1, to: clients, for: "50..700 ms"}
    - {kind: clog, every: "5 s", nodes: clients, to: n1, for: "50..700 ms"}
    - {kind: link, every: "3 s", nodes: n1, to: clients, netem: "loss 15% duplicate 20% reorder 30%", for: "200..700 ms"}
    - {kind: disk-slow, every: "2 s", amount: "5..50 ms", for: "100..600 ms"}
    - {kind: disk-full, every: "4 s", for: "20..400 ms"}
    - {kind: disk-eio, every: "4 s", for: "20..300 ms"}
    # A restart that is faster than the messages in flight.
    - {kind: kill, every: "3 s", for: "10..900 us"}
    - {kind: clock-step, every: "3 s", amount: "-200..300 ms"}
    - {kind: config, every: "4 s", for: "100..700 ms",
       config: {cache_size: "256 B", log_segment_size: "1 KiB", retention_age: "100 ms", buffer_size: "8"}}

buggify: {choose: [on, off]}

expect:
  safety: true
  # Delayed messages can fill a buffer of 16, so a backlog may need 4 s to get in.
  # On a WAN, the small windows pass only a few messages in each round trip.
  drained_within: {lan: "5 s", wan: "25 s"}
