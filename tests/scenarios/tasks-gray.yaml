# The voter n1 and the worker n4 get faults that never end, and all nodes get faults that pass.
# Then the others are healed. Tasks that fit them must start, and crons must fire by true time.

title: Tasks and crons beside nodes that half work
duration: {choose: [29 s, 29 s, 59 s], with: timers}

nodes:
  count: 5
  program: cluster
  clock: {offset: 0..1 s, drift: 0..500 ppm}
  config:
    # The last item of each timer is its default.
    {member_heartbeat: {choose: [2 s, 2 s, 5 s], with: timers},
     offline_after: {choose: [6 s, 6 s, 15 s], with: timers},
     task_lease: {choose: [5 s, 5 s, 15 s], with: timers},
     exchange_interval: {choose: [1 s, 30 s, 30 s], with: timers},
     reconnect_interval: {choose: [3 s, 30 s, 30 s], with: timers},
     founders: 3, approval: auto, role-n4: worker, role-n5: {choose: [worker, voter]}, cpus: 16,
     policy: {choose: [first-fit, first-fit, fcfs, easy]}, retry_backoff: {choose: [50 ms, 1 s], with: failures},
     snapshot_threshold: {choose: [70, 200, 8192]}, snapshot_trailing: {choose: [0, 100]}, drift_margin: 1%}
network: {links: {choose: [delay 1ms 500us, delay 2ms 1ms loss 0.5%, delay 40ms 10ms loss 1%]}, stream: {datagrams: false}}

clients:
  - program: cluster-tasks
    think: 0.2..1 s
    config:
      {tasks: 20, duration: {choose: [0.1..2 s, 1..5 min]}, nodes: {choose: [1, 1, 2]},
       retries: {choose: [0, 3, 3]}, failing: {choose: [0%, 60%]}, constrained: 30%,
       noisy: {choose: [0%, 20%]}}
  - {program: cluster-tasks, think: 5 s, timeout: 3 s, config: {tasks: 1, recurring: 100%, retry: 1 s}}
  - {program: kv, start: 1..10 s, think: 1 h, mix: {write: 1}, value_size: {choose: [16 B, 2 KiB, 70 KiB]}}
  - {program: kv, think: 2 s, timeout: 3 s, mix: {write: 1}, config: {retry: 1 s, insists: on}}
  - {program: cluster-operator, start: 4 s, think: 1 s, stop: {choose: [5 s, 9 s]}, config: {drain: 2, resume: 2}}
  - {program: members, think: 1 s, stop: {choose: [1 ms, 9 s]}, config: {transfer: 1}}
  # These tasks may fail on one node after the other, until only faulty nodes are untried.
  - {program: cluster-tasks, start: 5..10 s, think: 500 ms,
     config: {tasks: 2, duration: 10..200 ms, retries: 6, failing: {choose: [100%, 0%], with: failures}}}

faults:
  start: 3 s
  stop: 9 s
  nemesis: [gray, partition, kill, pause, packet, slow-disk, upkeep, reset]
  random:
    - {kind: partition-one-way, every: 8 s, nodes: leader, to: n4}
    - {kind: partition-one-way, every: 20 s, nodes: n4, to: leader}
    - {kind: link, every: 20 s, nodes: n4, netem: mtu 1400 drop}
    - {kind: disk-slow, every: 20 s, nodes: n4, amount: 1 h}
    - {kind: clock-step, every: 4 s, nodes: n1, amount: -24..24 h}
    - {kind: config, every: 8 s, nodes: one, config: {heartbeat: 20 ms}, for: 0.2..2 s}
    - {kind: upgrade, every: 10 s, nodes: one, program: cluster}
  swarm: {on: 40%, strength: 0.5..2}

expect:
  safety: true
  # The time is three leases and a second.
  liveness: {within: {choose: [16 s, 16 s, 46 s], with: timers}, lasting: true, core: [n2, n3, n5]}
  criteria: [task-attempts >= 1]
