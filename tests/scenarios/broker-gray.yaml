# As raft-gray, for brokers. While a minority stays faulty, the others must confirm
# messages until the end, and every group must get them. No message has a delay,
# because delays follow the leader's clock, however wrong it is.

title: A healthy majority of brokers beside brokers that half work
duration: 32 s

nodes:
  count: {choose: [3, 3, 3, 4, 5]}
  program: broker
  zones: [faulty, healed, healed, healed, faulty]
  clock: {offset: 0..1 s, drift: 0..500 ppm}
  config:
    snapshot_threshold: {choose: [30, 150, 150, 8192]}
    snapshot_spacing: {choose: [0, 64 MiB]}
    snapshot_trailing: {choose: [0, 5, 100]}
    snapshot_chunk: {choose: [4 KiB, 1 MiB]}
    durable: "yes"
    topic.jobs.routing: queue
    topic.news.live.durable: "no"

network:
  links: {choose: [delay 1ms 500us, delay 2ms 1ms loss 0.5%, delay 40ms 10ms loss 1%]}
  stream: {datagrams: {choose: [false, false, true]}}

clients:
  # Load, and then too little for another snapshot, which would hide damage.
  - {program: producer, rate: 40/s, stop: 3..6 s, config: {topics: jobs news.kept news.live, batch: 2}}
  - {program: producer, rate: 1/s, config: {topics: jobs news.kept}}
  - {program: producer, start: 1..10 s, config: {topics: jobs, messages: 1, size: {choose: [2 KiB, 70 KiB]}}}
  - {count: 2, program: consumer, config: {topics: jobs, nack: 5%, leave_every: 5 s, calm: 6 s}}
  - {program: consumer, config: {topics: news.* dead.>, group: archive, from: oldest, acks: cumulative}}
  # It makes node 1 the leader.
  - {program: members, think: 700 ms, stop: 2..6 s, config: {transfer: 1}}
  # Faulty members leave and come back, and healed ones take over. That may end a stall, so it mostly begins late.
  - {program: members, start: {choose: [5 s, 28 s, 28 s, 28 s, 28 s, 28 s, 28 s, 28 s]}, think: 700 ms, config: {protect: 2 3 4}}
  # Members change fast during the faults. If healed ones leave and the others are no quorum, the run is excused.
  - {program: members, think: 150 ms, start: {choose: [0 s, 1 h, 1 h, 1 h, 1 h, 1 h, 1 h, 1 h], with: early},
     stop: {choose: [6 s, 2 h, 2 h, 2 h, 2 h, 2 h, 2 h, 2 h], with: early},
     config: {protect: {choose: [none, 2 3 4, 2 3 4, 2 3 4, 2 3 4, 2 3 4, 2 3 4, 2 3 4]}}}

faults:
  start: 1 s
  stop: 6 s
  nemesis: [gray, partition, kill, pause, clock, packet, slow-disk, upkeep, reset]
  random:
    # A node is away until the healing, and then needs a snapshot.
    - {kind: kill, every: 2 s, nodes: n2, for: 5 s}
    - {kind: disk-bit-flip, every: 2 s, nodes: n1, file: raft-snapshot}
    - {kind: disk-eio, every: 20 s, nodes: n1, file: raft-snapshot}
    - {kind: memory, every: 10 s, nodes: n1, amount: 1..4 KiB}
    - {kind: config, every: 8 s, nodes: one, config: {heartbeat: 20 ms}, for: 0.2..2 s}
    - {kind: upgrade, every: 10 s, nodes: one, program: broker}
  swarm: {on: 40%, strength: 0.5..2}

expect:
  safety: true
  liveness: {within: 15 s, lasting: true, core: "zone:healed"}
  drained_within: 15 s
