# Three nodes ask to join, but only two may wait. Their requests outlive a restart of all
# founders and jumps of the clocks. Node 4 is approved, which makes room for node 6. The request
# of node 5 expires after 5 minutes, and a late approval is refused.

title: Requests to join that wait, are limited and expire
duration: "330 s"

nodes:
  count: 6
  program: cluster
  config:
    founders: "3"
    approvals_max: "2"
    join_after-n6: "20 s"
    heartbeat: "500 ms"
    election_timeout: "1500..3000 ms"
    probe_period: "5 s"
    snapshot_threshold: "40"
    snapshot_trailing: "5"

network:
  links: "delay 2ms 1ms"
  stream: {datagrams: false}

clients:
  - {program: cluster-events, think: "2 s"}
  - {program: cluster-operator, start: "100 s", stop: "103 s", think: "1 s", config: {approve: "4"}}
  - {program: cluster-operator, start: "327 s", think: "1 s", config: {approve: "5"}}

faults:
  timed:
    - {at: "50 s", kind: crash, nodes: [n1, n2, n3], for: "1 s"}
    - {at: "80 s", kind: clock-step, nodes: all, amount: "1 h"}
    - {at: "200 s", kind: clock-step, nodes: all, amount: "-2 h"}

expect:
  safety: true
  criteria:
    - members-joined >= 4
    - members-joined <= 4
    - members-promoted >= 1
    - members-offline <= 0
    - approvals-pending >= 2
    - approvals-expired >= 1
    - approvals-expired <= 1
    - member-events-processed >= 5
    - member-events-waiting <= 0
