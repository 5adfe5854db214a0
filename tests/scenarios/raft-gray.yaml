# A faulty minority must do no more harm than a dead one. Node 1, which often
# leads, gets faults that never end. All nodes get faults that pass. Then a
# majority is healed, and must catch up and serve until the end.

title: A healthy majority of Raft nodes beside nodes that half work
duration: 24 s

nodes:
  count: {choose: [3, 3, 3, 4, 5]}
  program: raft-kv
  zones: [faulty, healed, healed, healed, faulty]
  clock: {offset: 0..1 s, drift: 0..500 ppm}
  config:
    snapshot_threshold: {choose: [30, 60, 60, 8192]}
    snapshot_spacing: {choose: [0, 64 MiB]}
    snapshot_trailing: {choose: [0, 5, 20]}
    reads: {choose: [log, index, lease]}
    follower_reads: {choose: [on, off]}
    idle_heartbeat: {choose: [0, 0, 300 ms, 1 s]}

network:
  links: {choose: [delay 1ms 500us, delay 2ms 1ms loss 0.5%, delay 40ms 10ms loss 1%]}
  stream: {datagrams: {choose: [false, false, true]}}

clients:
  # Load, and then too little for another snapshot, which would hide damage.
  - {count: 2, rate: 20/s, keys: 500, stop: 3..5 s, config: {sessions: {choose: [on, off]}}}
  - {rate: {choose: [1/s, 1/s, 1/s, 100/s]}, start: 3 s, stop: 5 s, keys: 500, mix: {write: 1}, config: {sessions: on}}
  # This writer and the last client ask seldom, but without a pause while they fail.
  - {think: 1..4 s, keys: 500, mix: {write: 3, cas: 2}, config: {insists: on}}
  - {start: 1..10 s, think: {choose: [5 s, 1 h]}, timeout: 5 s, keys: 500, mix: {write: 1}, value_size: {choose: [16 B, 2 KiB, 70 KiB]}}
  # It makes node 1 the leader.
  - {program: members, think: 1 s, stop: {choose: [1 ms, 6 s, 6 s]}, config: {transfer: 1}}
  # Faulty members leave and come back, and healed ones take over. That may end a stall, so it mostly begins late.
  - {program: members, start: {choose: [1 s, 15 s, 20 s, 20 s, 20 s, 20 s, 20 s, 20 s]}, think: 700 ms, config: {protect: 2 3 4}}
  - {think: 1..4 s, keys: 500, mix: {read: 1}, config: {insists: on}}
  # Members change fast during the faults. If healed ones leave and the others are no quorum, the run is excused.
  - {program: members, think: 250 ms, start: {choose: [0 s, 1 h, 1 h, 1 h, 1 h, 1 h, 1 h, 1 h], with: early},
     stop: {choose: [6 s, 2 h, 2 h, 2 h, 2 h, 2 h, 2 h, 2 h], with: early},
     config: {protect: {choose: [none, 2 3 4, 2 3 4, 2 3 4, 2 3 4, 2 3 4, 2 3 4, 2 3 4]}}}

faults:
  start: 1 s
  stop: 6 s
  nemesis: [gray, partition, kill, pause, clock, packet, slow-disk, upkeep, reset]
  # A node may be away until the healing, and then need a snapshot.
  timed: [{at: 1 s, kind: kill, nodes: n2, for: {choose: [1 ms, 6 s]}}]
  random:
    - {kind: disk-bit-flip, every: 2 s, nodes: n1, file: raft-snapshot}
    - {kind: disk-eio, every: 20 s, nodes: n1, file: raft-snapshot}
    - {kind: memory, every: 30 s, nodes: n1, amount: 1..64 KiB}
    - {kind: config, every: 8 s, nodes: one, config: {heartbeat: 20 ms}, for: 0.2..2 s}
    - {kind: upgrade, every: 10 s, nodes: one, program: raft-kv}
  swarm: {on: 25..50%, strength: 0.5..2}

expect:
  safety: true
  liveness: {within: 12 s, lasting: true, core: "zone:healed"}
