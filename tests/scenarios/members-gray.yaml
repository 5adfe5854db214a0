# Node 1 gets faults that never end, and all nodes get faults that pass, while members come and go.
# Then the others are healed. They must be online, and alive in each other's SWIM.

title: Members beside a node that half works
duration: 36 s

nodes:
  count: 5
  program: cluster
  clock: {offset: 0..1 s, drift: 0..500 ppm}
  config:
    # The last item of each timer is its default.
    {member_heartbeat: {choose: [2 s, 2 s, 5 s], with: timers},
     offline_after: {choose: [6 s, 6 s, 15 s], with: timers},
     exchange_interval: {choose: [1 s, 30 s, 30 s], with: timers},
     reconnect_interval: {choose: [3 s, 30 s, 30 s], with: timers},
     founders: 3, approval: auto, role-n4-n5: {choose: [worker, voter]},
     join_after-n5: {choose: [0 s, 5 s, 12 s]}, snapshot_threshold: {choose: [30, 70, 8192]},
     snapshot_trailing: {choose: [0, 100]}, drift_margin: 1%}
network: {links: {choose: [delay 1ms 500us, delay 2ms 1ms loss 0.5%, delay 40ms 10ms loss 1%]}, stream: {datagrams: false}}

clients:
  - {program: kv, rate: 20/s, keys: 500, stop: 3..6 s}
  - {program: kv, think: 1 s, timeout: 3 s, keys: 500, mix: {write: 3, cas: 2}, config: {retry: 1 s, insists: on}}
  - {program: kv, think: 2 s, timeout: 3 s, keys: 500, mix: {read: 1}, config: {retry: 1 s, insists: on}}
  - {program: kv, start: 1..10 s, think: 1 h, mix: {write: 1}, value_size: {choose: [16 B, 2 KiB, 70 KiB]}}
  # With n2 and n3, the healed nodes have a majority of the voters. If they lose it, the run is excused.
  - {program: cluster-operator, start: 2 s, think: 500 ms, stop: {choose: [3 s, 3 s, 8 s]},
     config: {protect: {choose: [2 3, 2 3, 2 3, 2 3, 2 3, 2 3, 2 3, none]}}}
  - {program: members, think: 1 s, stop: {choose: [1 ms, 10 s]}, config: {transfer: 1}}

faults:
  start: 2 s
  stop: 10 s
  nemesis: [gray, partition, kill, pause, clock, packet, slow-disk, upkeep, reset]
  random:
    - {kind: partition, every: 8 s, nodes: one, for: 5..10 s}
    - {kind: config, every: 8 s, nodes: n4, config: {leave: on}, for: 0.1..2 s}
    - {kind: upgrade, every: 10 s, nodes: one, program: cluster}
  swarm: {on: 40%, strength: 0.5..2}

expect:
  safety: true
  liveness: {within: 20 s, lasting: true, core: [n2, n3, n4, n5]}
