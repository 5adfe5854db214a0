# An operator who tries everything: any change of the members, also senseless ones,
# orderly stops, new settings and less memory. Meanwhile clients read in every way and
# write in sessions. No availability is promised, but each node has to do its duties.

title: A Raft cluster that is never left alone
duration: "5 s"

nodes:
  count: {choose: [2, 3, 4, 5, 6]}
  program: raft-kv
  clock: {offset: "100 ms", drift: "200 ppm"}
  config:
    founders: {choose: ["0", "0", "1", "2"]}
    witnesses: {choose: ["none", "none", "2", "3,5"]}
    election_timeout: "60..120 ms"
    heartbeat: {choose: ["10 ms", "30 ms"]}
    reads: {choose: ["log", "index", "lease"]}
    follower_reads: {choose: ["on", "off"]}
    pre_vote: {choose: ["on", "off"]}
    snapshot_threshold: {choose: ["0", "3", "20", "100"]}
    snapshot_trailing: {choose: ["0", "1", "30"]}
    snapshot_chunk: {choose: ["512 B", "513 B", "4 KiB"]}
    segment_size: {choose: ["128 B", "2 KiB", "1 MiB"]}
    inflight_max: {choose: ["2", "256"]}
    pending_max_bytes: {choose: ["100 B", "400 B", "1 MiB"]}
    session_timeout: {choose: ["100 ms", "300 ms", "1000 s"]}
    sessions_max: {choose: ["1", "2", "3", "100"]}

network:
  links:
    choose:
      - "delay 1ms 500us"
      - "delay 4ms 4ms loss 3% duplicate 3%"
      - "delay 15ms 14ms loss 1%"
  stream: {datagrams: false, retry: "20 ms", reset: "300 ms", read: {choose: ["none", "20 KiB"]}}

disk:
  sync: {choose: ["0.2..1 ms", "1..20 ms"]}

clients:
  - count: 3
    rate: "10..40/s"
    keys: 60
    mix: {read: 30, write: 30, cas: 20, append: 10, delete: 10}
    timeout: "600 ms"
    config: {retry: "40 ms", sessions: on}
  - {count: 2, rate: "30/s", keys: 60, mix: {read: 100}, timeout: "400 ms"}
  - {program: members, think: {choose: ["5 ms", "50 ms", "1 s"]}, timeout: "300 ms", config: {any: on, retry: "40 ms"}}

faults:
  start: "300 ms"
  stop: "4500 ms"
  overlap: 5
  budget: none
  random:
    - {kind: stop, every: "1 s", nodes: leader, for: "10..300 ms"}
    - {kind: stop, every: "1 s", nodes: one, for: "1..200 ms"}
    - {kind: kill, every: "1 s", nodes: one, for: "1..20 ms"}
    - {kind: crash, every: "1 s", nodes: one, for: "1..400 ms"}
    - {kind: partition, every: "2 s", nodes: leader, for: "50..400 ms"}
    - {kind: partition-one-way, every: "1 s", nodes: one, to: rest, for: "100..600 ms"}
    - {kind: clog, every: "2 s", nodes: one, for: "20..300 ms"}
    - {kind: pause, every: "2 s", nodes: one, for: "20..300 ms"}
    - {kind: clock-step, every: "2 s", nodes: leader, amount: "-300..300 ms"}
    - {kind: memory, every: "2 s", nodes: leader, amount: "100..800 B", for: "0.2..1 s"}
    - {kind: disk-eio, every: "4 s", nodes: one, for: "20..300 ms"}
    - {kind: config, every: "1 s", nodes: one, for: "0.2..1 s",
       config: {heartbeat: "20 ms", pre_vote: off, follower_reads: on, batch_max_entries: 2,
                sync_max_in_flight: 3, inflight_max: 5, segment_size: "300 B",
                sessions_max: 3, session_timeout: "30 ms"}}
  swarm: {on: "60%", strength: "0.5..2"}

buggify: {choose: [on, off, off]}

expect:
  duties: true
  safety: true
