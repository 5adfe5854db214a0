# A watch gets every change once and in order. A client that connects again has to name
# the next revision that it needs, so the scenario fails with
#   --set clients.0.config.resume=false
# Before etcd 3.4.25, a node that catches up from a snapshot sends old changes again
# (etcd's issue 15271). Frequent snapshots show that:
#   --set nodes.variables.ETCD_SNAPSHOT_COUNT=5
title: The watches of etcd get every change once and in order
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
  - start: 2 s
    timeout: 100 ms
    config: {finish: 14 s, think: 10..100 ms, resume: true}
    script_file: etcd-watches.lua
faults:
  start: 3 s
  stop: 11 s
  random:
    - {kind: partition, every: 4 s, for: 1..4 s}
    - {kind: kill, nodes: leader, every: 3 s, for: 10..500 ms}
    - {kind: crash, every: 8 s, for: 10..500 ms}
    - {kind: pause, every: 8 s, for: 0.1..1 s}
end_when: [clients_finished >= 1]
expect: {criteria: [watch_events >= 30]}
