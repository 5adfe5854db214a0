# A faulty minority must do no more harm than a dead one. Node 1, which often
# leads, gets faults that never end. All nodes get faults that pass. Then a
# majority is healed, and must catch up and serve until the end.

title: A healthy majority of Raft nodes beside nodes that half work
duration: 24 s

nodes:
  count: {choose: [3, 3, 3, 4, 5]}
  program: raft-kv
  clock: {offset: 0..1 s, drift: 0..500 ppm}
  config:
    snapshot_threshold: {choose: [30, 60, 60, 8192]}
    snapshot_spacing: {choose: [0, 64 MiB]}
    snapshot_trailing: {choose: [0, 5, 20]}
    reads: {choose: [log, index, lease]}
    follower_reads: {choose: [on, off]}

network:
  links: {choose: [delay 1ms 500us, delay 2ms 1ms loss 0.5%, delay 40ms 10ms loss 1%]}
  stream: {datagrams: {choose: [false, false, true]}}

clients:
  # Load, and then too little for another snapshot, which would hide damage.
  - {count: 2, rate: 20/s, keys: 500, stop: 3..5 s, config: {sessions: {choose: [on, off]}}}
  - {rate: {choose: [1/s, 1/s, 1/s, 100/s]}, start: 3 s, stop: 5 s, keys: 500, mix: {write: 1}, config: {sessions: on}}
  - {think: 0.5..2 s, keys: 500}
  - {start: 1..10 s, think: {choose: [5 s, 1 h]}, timeout: 5 s, keys: 500, mix: {write: 1}, value_size: {choose: [16 B, 2 KiB, 70 KiB]}}
  - {program: members, think: 1 s, stop: {choose: [1 ms, 6 s, 6 s]}, config: {transfer: 1}}
  # Members leave and come back.
  - {program: members, start: {choose: [1 s, 15 s, 20 s, 20 s, 20 s, 20 s, 20 s, 20 s]}, think: 700 ms}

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
  liveness: {within: 12 s, lasting: true}
