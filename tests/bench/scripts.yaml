# The client program kv with the settings of scripts.lua, for tests/bench/scripts.c.

title: Five Raft nodes, 16 calls outstanding
duration: "10 s"

nodes: {count: 5, program: raft-kv}

network:
  links: "delay 500us"

clients:
  - outstanding: 16
    think: "0 s"
    keys: 1000
    mix: {read: 50, write: 50}
    value_size: "64 B"
    config: {sessions: "on"}
