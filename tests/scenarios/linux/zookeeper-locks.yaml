# A lock is an ephemeral node, which ZooKeeper deletes when its session expires. A holder
# that stalls for longer, as in a garbage collection, does not notice. Then two clients
# believe that they have the lock, so the scenario fails with
#   --set clients.0.config.hold=2s
title: A lock of ZooKeeper has one holder while its session lasts
duration: 45 s
nodes:
  count: 3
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
    config: {finish: 8 s, think: 10..60 ms, hold: 10..100 ms}
    script_file: zookeeper-locks.lua
faults:
  start: 2 s
  stop: 6 s
  nemesis: [partition, pause, packet, clock]
  random:
    - {kind: kill, every: 8 s, for: 0.1..1 s}
    - {kind: crash, nodes: leader, every: 8 s, for: 0.1..1 s}
    - {kind: crash, nodes: all, every: 16 s, for: 0.1..1 s}
    - {kind: disk-slow, every: 6 s, amount: 1..50 ms, for: 0.3..2 s}
end_when: [clients_finished >= 3]
expect: {linearizable: true, operations: 10}
