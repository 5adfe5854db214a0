# Three brokers on Raft under faults of all kinds, for sweeps. Snapshots are frequent,
# so nodes that were away install them. Clients still reach a leader that is cut off
# from the other nodes. The checks of Raft and those of the broker judge each run.

title: A cluster of brokers with faults of all kinds
duration: {lan: "10 s", wan: "31 s"}

nodes:
  count: 3
  program: broker
  clock: {offset: "50 ms", drift: "200 ppm"}
  config:
    snapshot_threshold: {choose: ["20", "100"]}
    snapshot_trailing: {choose: ["0", "16"]}
    snapshot_chunk: {choose: ["1 KiB", "4 KiB", "1 MiB"]}
    segment_size: "16 KiB"
    # With buggify, a leader lasts about four of these, and clients must find it in that time.
    election_timeout: {lan: "150..300 ms", wan: "400..800 ms"}
    check_quorum: {choose: ["on", "off"]}
    connection_timeout: {choose: ["600 ms", "1500 ms", "2200 ms"]}
    drain_timeout: "100 ms"
    durable: "yes"
    consumer_window: {choose: ["512 B", "64 KiB"]}
    retention_size: {choose: ["0 B", "4 KiB", "1 MiB"]}
    buffer_size: {choose: ["16", "1000", "1000"]}
    when_full: {choose: [block, reject]}
    ack_timeout: {choose: ["150 ms", "30 s"]}
    max_deliveries: {choose: ["2", "4"]}
    dedup_window: {choose: ["500 ms", "10 min", "10 min"]}
    topic.jobs.routing: queue
    topic.news.live.durable: "no"
    topic.temp.live.durable: "no"

network:
  links: "delay 1ms 500us loss 0.5% duplicate 1% reorder 2%"
  stream: {datagrams: false, retry: "30 ms", reset: "1 s"}

disk:
  # Slow reads make a recovery so long that other faults interrupt it.
  read: {choose: ["100 us", "100 us", "30 ms"]}
  sync: "0.5..5 ms"
  jitter: "2 ms"

clients:
  - program: producer
    rate: {choose: ["48/s", "12/s"], with: load}
    stop: "4 s"
    timeout: &timeout {lan: "200 ms", wan: "1 s"}
    config: {topics: jobs, batch: 3, size: "0 B", size_max: "200 B", priorities: {choose: ["1", "3"]},
             delayed: "10%", scheduled: "5%", delay: {choose: ["10..300 ms", "10..1500 ms"]}, backoff: "100 ms"}
  - program: producer
    rate: {choose: ["24/s", "6/s"], with: load}
    stop: "4 s"
    timeout: *timeout
    config: {topics: "jobs news.kept", level: {choose: [received, majority]}, batch: 2,
             crash_every: "4 s", backoff: "100 ms"}
  - program: producer
    rate: {choose: ["24/s", "6/s"], with: load}
    stop: "5500 ms"
    timeout: *timeout
    config: {topics: "news.kept news.live", batch: 4, leave_every: "4 s", backoff: "100 ms"}
  - count: 2
    program: consumer
    timeout: *timeout
    config: {topics: jobs, acks: {choose: [single, cumulative, shuffled]}, prefetch: {choose: ["2", "16"]},
             processing: "0..4 ms", nack: "5%", nack_delay: {choose: ["0 ms", "0..100 ms", "0..800 ms"]},
             poison: "3%", on_poison: {choose: [nack, reject, crash]}, downtime: "5..50 ms", touch: {choose: ["0%", "30%"]},
             crash_every: "3 s", vanish_every: "4 s", leave_every: "3 s",
             # In the second range, acknowledgements race with ack_timeout.
             stall_every: "2 s", stall: {choose: ["50..400 ms", "145..200 ms"]},
             calm: "4 s", backoff: "100 ms"}
  - program: consumer
    timeout: *timeout
    config: {topics: "news.* dead.>", group: archive, from: oldest, acks: cumulative,
             leave_every: "2 s", calm: "4 s", backoff: "100 ms"}
  - program: consumer
    start: "0..1 s"
    timeout: *timeout
    config: {topics: "news.>", from: {choose: [new, oldest]}, acks: {choose: [none, single]}, prefetch: 3,
             processing: "0..20 ms", stall_every: "1 s", stall: "50..400 ms", calm: "4 s", backoff: "100 ms"}
  - program: consumer
    config: {topics: "news.>", acks: {choose: [single, cumulative, shuffled]}, prefetch: 16,
             processing: "0..4 ms", nack: "3%", nack_delay: "0..300 ms", backoff: "100 ms"}
  - {program: lister, stop: "5 s", timeout: *timeout, config: {downtime: "0.1..1 s", backoff: "100 ms"}}
  # The topics temp.* are purged and deleted, and so is the group visitors.
  - {program: producer, rate: "20/s", stop: "5 s", timeout: *timeout, config: {topics: "temp.a temp.b temp.live", batch: 2, backoff: "100 ms"}}
  - program: consumer
    timeout: *timeout
    config: {topics: "temp.*", group: {choose: [keepers, keepers, ""]}, from: oldest, prefetch: 4, processing: "0..30 ms",
             nack: "5%", stall_every: "1 s", stall: "50..400 ms", calm: "4 s", backoff: "100 ms"}
  - program: consumer
    timeout: *timeout
    config: {topics: {choose: [temp.a, "temp.*"]}, group: visitors, leave_every: "300 ms", downtime: "0.1..1.5 s",
             calm: "4 s", backoff: "100 ms"}
  - {program: admin, stop: {choose: ["2 s", "4 s"]}, timeout: *timeout, config: {downtime: "10..500 ms", backoff: "100 ms",
     purge: "temp.a temp.live", delete: "temp.a temp.b temp.live", delete_group_from: "temp.a temp.*", group: visitors}}

faults:
  start: "50 ms"
  stop: "4 s"
  swarm: {on: "70%", strength: "0.5..2"}
  random:
    - {kind: crash, every: "2 s", nodes: leader, for: "10..600 ms"}
    - {kind: crash, every: "5 s", nodes: all, for: "10..100 ms"}
    - {kind: kill, every: "3 s", for: "10..700 ms"}
    - {kind: stop, every: "4 s", nodes: leader, amount: "500 ms", for: "10..300 ms"}
    - {kind: pause, every: "3 s", nodes: leader, for: "50..900 ms"}
    - {kind: partition, every: "2 s", nodes: leader, to: followers, for: "200..900 ms"}
    - {kind: partition-one-way, every: "4 s", nodes: leader, to: clients, for: "50..700 ms"}
    - {kind: clog, every: "5 s", nodes: clients, to: leader, for: "50..700 ms"}
    - {kind: link, every: "4 s", nodes: one, netem: "loss 15% duplicate 20% reorder 30%", for: "200..700 ms"}
    - {kind: disk-slow, every: "3 s", amount: "5..40 ms", for: "100..600 ms"}
    # A node halts if its disk is full, so this hits only one.
    - {kind: disk-full, every: "5 s", nodes: n3, for: "20..300 ms"}
    # A restart that is faster than the messages in flight.
    - {kind: kill, every: "3 s", for: "10..900 us"}
    - {kind: clock-step, every: "3 s", amount: "-200..300 ms"}
    - {kind: config, every: "4 s", for: "100..700 ms", config: {retention_age: "100 ms", buffer_size: "8"}}

buggify: {choose: [on, off]}

expect:
  safety: true
  elections: "1.."
  # The clients alone may delay a message by 1.5 s, and then three times by 0.8 s.
  # On a WAN, the small windows pass only a few messages in each round trip.
  drained_within: {lan: "4 s", wan: "25 s"}
