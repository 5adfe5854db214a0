# A cluster of one. It asks nobody for votes and waits for no other disk, so all
# that it promises depends on its own.

title: One Raft node that loses power
duration: "8 s"

nodes:
  count: 1
  program: raft-kv

disk:
  sync: "1..4 ms"

clients:
  - count: 3
    rate: "20/s"
    keys: 4
    mix: {read: 40, write: 40, cas: 20}
  # An empty value is not an absent one, and short ones are often expected.
  - {rate: "20/s", keys: 2, values: 3, mix: {read: 30, write: 30, cas: 30, delete: 10}}

faults:
  stop: "6 s"
  random:
    - {kind: crash, every: "1 s", nodes: one, for: "50..400 ms"}
    - {kind: kill, every: "2 s", nodes: one, for: "20..200 ms"}

expect:
  duties: true
  elections: "1.."
