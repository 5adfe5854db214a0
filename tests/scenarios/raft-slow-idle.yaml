# The leader needs its own slow disk for each commit. It must notice that also with
# idle_heartbeat, which makes it look at its service less often.

title: A slow leader with rare heartbeats gives way
duration: 20 s
nodes: {count: 3, program: raft-kv, config: {idle_heartbeat: 1 s}}
clients: [{think: 1 s, timeout: 1 s, keys: 500, mix: {write: 1}, config: {insists: on}}]
faults:
  stop: 5 s
  timed:
    - {at: 1 ms, kind: config, nodes: [n2, n3], config: {election_timeout: 2..3 s}, for: 1 s}
    - {at: 3 s, kind: disk-slow, nodes: n1, amount: 1 s}
    - {at: 4 s, kind: partition-one-way, nodes: n3, to: n1}
expect: {safety: true, liveness: {within: 12 s, core: [n2, n3]}}
