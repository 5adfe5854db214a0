# The links carry the load with ease, but a large entry or a snapshot takes seconds.
# Nodes that were away must catch up while the clients go on.

title: Raft nodes on narrow links
duration: 100 s

nodes:
  count: 3
  program: raft-kv
  config:
    snapshot_threshold: {choose: [10, 30, 8192]}
    snapshot_trailing: {choose: [0, 5]}

network:
  links: {choose: [delay 2ms rate 1mbit limit 10, delay 2ms rate 4mbit limit 20, delay 20ms rate 2mbit limit 20]}
  stream: {datagrams: false}

clients:
  - {think: 50..200 ms, keys: 500, mix: {write: 1}, timeout: 10 s}
  - {start: 1 s, think: 2..6 s, stop: {choose: [20 s, 50 s]}, keys: 100000, mix: {write: 1}, timeout: 30 s, value_size: {choose: [70 KiB, 300 KiB, 600 KiB]}}

faults:
  start: 20 s
  stop: 30 s
  nemesis: [kill, isolate, reset]
  swarm: {on: 60%}

expect:
  safety: true
  liveness: {within: 60 s, core: all, lasting: true}
