# Each node answers reads from its own copy. "ZooKeeper Internals" promises a linearizable
# read only after a write; a sync is not strictly enough. So reads are stale with
#   --set clients.0.config.before_read=nothing
# A power loss on all nodes loses acknowledged writes if the log is not synced:
#   --set nodes.variables.FORCE_SYNC=no
title: ZooKeeper is linearizable if a write precedes each read
duration: 45 s
nodes:
  count: 3
  variables: {FORCE_SYNC: "yes"}
  command: exec sh zookeeper.sh
  share: [zookeeper.sh]
  log:
    ready: "Peer state changed: .* - broadcast"
    leader: "Peer state changed: leading - broadcast"
    follower: "Peer state changed: following - broadcast"
    candidate: "Peer state changed: looking"
network: {links: delay 1ms 500us loss 0.1%}
disk: {sync: 3 ms}
clients:
  - count: 3
    start: 1 s
    config: {finish: 8 s, think: 10..60 ms, before_read: write}
    script_file: zookeeper.lua
faults:
  start: 2 s
  stop: 6 s
  nemesis: [partition, pause, packet, clock]
  timed: [{at: 1 s, kind: link, nodes: [n2, n3], to: n1, netem: delay 80ms, for: 6 s}] # n1 lags
  random:
    - {kind: kill, every: 8 s, for: 0.1..1 s}
    - {kind: crash, nodes: leader, every: 8 s, for: 0.1..1 s}
    - {kind: crash, nodes: all, every: 16 s, for: 0.1..1 s}
    - {kind: disk-slow, every: 6 s, amount: 1..50 ms, for: 0.3..2 s}
end_when: [clients_finished >= 3]
expect: {linearizable: true, operations: 30}
