# This scenario fails. A lock ends with its lease, even if the holder is only paused or
# cut off and still believes that it has the lock (etcd's issue 11457). It passes if
# the lease is longer than all faults:
#   --set clients.0.config.ttl=60
title: Two clients hold one lock of etcd
duration: 60 s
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
  - name: holders
    count: 3
    start: 2 s
    timeout: 500 ms
    config: {finish: 15 s, think: 10..100 ms, hold: 50..500 ms, ttl: 2}
    script_file: etcd-locks.lua
faults:
  start: 3 s
  stop: 11 s
  random:
    - {kind: pause, nodes: "holders:one", every: 2 s, for: 2..4 s}
    - {kind: partition, every: 8 s, for: 0.5..2 s}
    - {kind: crash, every: 8 s, for: 0.1..1 s}
end_when: [clients_finished >= 3]
expect: {linearizable: true, operations: 10}
