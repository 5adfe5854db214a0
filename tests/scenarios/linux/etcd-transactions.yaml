# etcd promises that transactions are strictly serializable. Serializable reads may be
# stale, so the scenario fails with
#   --set clients.0.config.serializable=true
# and passes again if it also has
#   --set clients.0.config.consistency=serializable
title: The transactions of etcd stay strictly serializable under chaos
duration: 45 s
nodes:
  count: 3
  clock: {offset: 50 ms} # etcd draws its election timeouts from the time of its start
  command: >
    etcd --name $NODE_NAME --heartbeat-interval 50 --election-timeout 500
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$NODE_IP:2380
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$NODE_IP:2379
    --initial-cluster n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380,n3=http://10.0.0.3:2380
  log:
    ready: ready to serve client requests
    leader: became leader at term (?<term>\d+)
    follower: became follower at term (?<term>\d+)
    candidate: became candidate at term (?<term>\d+)
network: {links: delay 1ms 500us loss 0.1%}
disk: {sync: 3 ms}
clients:
  - count: 3
    start: 2 s
    timeout: 500 ms
    config: {finish: 14 s, think: 20..200 ms, serializable: false, consistency: strict-serializable}
    script: require "appends" (require("etcd").client())
faults:
  start: 3 s # etcd does not survive a power loss while it founds the cluster
  stop: 11 s
  nemesis: [partition, kill, pause, packet, clock]
  random:
    - {kind: crash, nodes: all, every: 20 s, for: 0.1..1 s}
    - {kind: disk-slow, every: 6 s, amount: 1..50 ms, for: 0.3..2 s}
end_when: [clients_finished >= 3]
expect: {linearizable: true, operations: 30}
