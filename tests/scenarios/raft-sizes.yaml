# Small entries travel in datagrams, large ones on streams, and here they take turns.
# Followers lose power or their connections while entries or snapshots are on a stream,
# and leaders change or lose members meanwhile.

title: Raft entries in datagrams and on streams, mixed
duration: "2500 ms"

nodes:
  count: {choose: [2, 3, 3]}
  program: raft-kv
  config:
    witnesses: {choose: ["none", "none", "3"]}
    election_timeout: "60..120 ms"
    heartbeat: {choose: ["4 ms", "20 ms"]}
    batch_max_bytes: {choose: ["100 B", "100 KiB", "256 KiB"]}
    snapshot_threshold: {choose: ["10", "40", "8192"]}
    snapshot_trailing: {choose: ["0", "20"]}
    snapshot_chunk: "16 KiB"

network:
  links: {choose: ["delay 1ms 500us", "delay 5ms 5ms loss 2% duplicate 2%"]}
  stream:
    datagrams: false
    retry: "20 ms"
    reset: {choose: ["100 ms", "2 s"]}
    read: {choose: ["none", "200 KiB"]}

disk:
  sync: "0.5..10 ms"

clients:
  - {count: 2, rate: "40/s", keys: 20, timeout: "300 ms", config: {retry: "40 ms"}}
  - rate: "10/s"
    keys: 2
    mix: {write: 100}
    value_size: {choose: ["25 KiB", "61270 B", "61285 B", "64 KiB"]}
    timeout: "300 ms"
  # Its sessions cannot keep all answers, which contain the large values.
  - {rate: "10/s", keys: 2, mix: {cas: 100}, timeout: "600 ms", config: {retry: "20 ms", sessions: on}}
  - {program: members, start: "500 ms", think: {choose: ["200 ms", "5 s"]}, timeout: "300 ms"}

faults:
  start: "300 ms"
  stop: "2 s"
  overlap: 3
  budget: none
  random:
    - {kind: crash, every: "1 s", nodes: one, for: "5..300 ms"}
    - {kind: kill, every: "1 s", nodes: one, for: "1..300 ms"}
    - {kind: pause, every: "1 s", nodes: one, for: "20..400 ms"}
    - {kind: partition, every: "1 s", nodes: one, for: "20..400 ms"}

buggify: {choose: [on, off, off]}

expect:
  duties: true
  safety: true
