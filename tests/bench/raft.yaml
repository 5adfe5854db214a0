# Raft under load, for tests/bench/raft.c: 16 requests
# outstanding, always, and one entry in each AppendRequest. One SYNC at a time
# makes durable all that came since the one before (group commit). All checks
# of nodes are on, after every event; whether the history of the client is
# linearizable is judged besides and is no invariant of the nodes: the
# "history" case has its price.

title: Five Raft nodes, 16 writes outstanding
duration: "10 s"

nodes:
  count: 5
  program: raft-kv
  config:
    batch_max_entries: 1
    sync_max_in_flight: 1
    snapshot_threshold: 8192

disk:
  sync: "5 ms"

network:
  links: "delay 500us"

clients:
  - count: 1
    outstanding: 16
    think: "0 s"
    mix: {write: 100}
    value_size: "64 B"

expect:
  linearizable: false
