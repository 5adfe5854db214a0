# Every seed draws the cluster, its rules and its faults. An operator approves, rejects, drains,
# removes and forgets nodes at random. All time-outs are short, so that they often end during a
# fault. One subscriber has two requests under way, and one is too slow to keep its subscription.

title: Clusters whose members change under faults of all kinds
duration: "26 s"

nodes:
  count: {choose: [5, 6, 7]}
  program: cluster
  clock: {offset: "0..10 s", drift: "0..1000 ppm"}
  config:
    founders: {choose: ["1", "2", "3", "3"]}
    approval: {choose: [manual, rule, auto]}
    approve_tags: trusted
    approvals_max: {choose: ["1", "2", "100"]}
    approval_timeout: {choose: ["1 s", "4 s"]}
    member_heartbeat: "400 ms"
    offline_after: {choose: ["800 ms", "1200 ms"]}
    subscriber_timeout: "2 s"
    leave_on_stop: {choose: ["on", "off"]}
    role-n5-n6: worker
    tags-n4-n5: "trusted,ssd"
    cpus-n5: "16"
    gpus-n4: "2"
    memory: "1 GiB"
    join_after-n5: "3 s"
    snapshot_threshold: {choose: ["10", "50", "8192"]}
    snapshot_trailing: {choose: ["0", "10"]}
    snapshot_chunk: {choose: ["512 B", "256 KiB"]}
    check_quorum: {choose: ["on", "on", "off"]}
    reads: {choose: [log, index]}

network:
  links:
    choose:
      - "delay 1ms 500us"
      - "delay 2ms 1ms loss 3% duplicate 3% corrupt 1% reorder 5% 25%"
      - "delay 15ms 10ms loss 0.5%"
  checksums: false
  stream: {datagrams: false, retry: "50 ms", reset: "2 s"}

disk:
  # Slow reads make a recovery so long that other faults interrupt it.
  read: {choose: ["100 us", "100 us", "100 ms"]}
  sync: "0.2..8 ms"

clients:
  - {program: cluster-operator, start: "2 s", think: {choose: ["100 ms", "500 ms"]}}
  - {program: cluster-events, think: "200 ms", outstanding: 2}
  - {program: cluster-events, think: "1800..2500 ms"}
  - {program: kv, rate: "3/s", config: {sessions: "on"}}
  # This approval races with the end of node 5's request. Then the operator lists the members.
  - program: cluster-operator
    start: {choose: ["3950..4050 ms", "6950..7050 ms"]}
    think: "400 ms"
    config: {approve: "5"}
  - {program: cluster-operator, start: "1..9 s", think: "400 ms", config: {cordon: "1"}}

faults:
  start: "3 s"
  stop: "15 s"
  random:
    - {kind: crash, every: "4 s", nodes: one, for: "0.1..3 s"}
    - {kind: kill, every: "6 s", nodes: leader, for: "50..1500 ms"}
    - {kind: stop, every: "5 s", nodes: one, for: "0.5..2 s"}
    - {kind: pause, every: "6 s", nodes: leader, for: "0.1..2 s"}
    - {kind: pause, every: "4 s", nodes: one, for: "0.3..1.5 s"}
    - {kind: partition, every: "5 s", for: "0.3..3 s"}
    - {kind: clog, every: "6 s", nodes: one, for: "0.3..2 s"}
    - {kind: disk-slow, every: "6 s", nodes: all, amount: "20..100 ms", for: "1..2 s"}
    - {kind: clock-step, every: "3 s", nodes: leader, amount: "-60..60 s"}
    - {kind: config, every: "6 s", nodes: one, config: {leave: "on"}, for: "0.1..2 s"}
    # Restarts that are faster than the messages in flight.
    - {kind: kill, every: "5 s", nodes: one, for: "10..900 us"}
    - {kind: crash, every: "8 s", nodes: leader, for: "10..900 us"}
    # Nodes ask for another role, or gain and lose the tag that approves them.
    - {kind: config, every: "6 s", nodes: one, config: {role-n4: worker, tags: trusted}, for: "1..5 s"}
    - {kind: config, every: "6 s", nodes: one, config: {role-n5-n6: voter, tags-n4-n5: ssd}, for: "1..5 s"}
    - {kind: config, every: "8 s", nodes: leader, config: {approval: manual, approval_timeout: "300 ms"}, for: "1..3 s"}
  swarm: {on: "70%", strength: "0.5..2"}

expect:
  safety: true
  linearizable: true
  criteria:
    - members-joined >= 1
    - member-heartbeats >= 5
    - member-events-processed >= 1
    # No fault lasts this long, and afterwards all voters run.
    - progress within 6 s of last-change
