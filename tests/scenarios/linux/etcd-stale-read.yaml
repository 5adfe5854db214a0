# This scenario fails with etcd 3.4.20 to 3.4.41 (etcd's issue 20418). After 500 ms, a
# follower repeats its ReadIndex request with the same id. A deposed leader takes an old
# answer to a heartbeat with that id as proof that it still leads, and so it also serves
# a later read. No setting prevents that.
title: A paused leader of etcd answers with an old value
duration: 70 s
nodes:
  count: 3
  clock: {offset: 50 ms} # etcd draws its election timeouts from the time of its start
  command: >
    etcd --name $NODE_NAME
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$NODE_IP:2380
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$NODE_IP:2379
    --initial-cluster n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380,n3=http://10.0.0.3:2380
  log:
    ready: ready to serve client requests
    leader: became leader at term (?<term>\d+)
    follower: became follower at term (?<term>\d+)
    candidate: became candidate at term (?<term>\d+)
network: {links: delay 5ms 1ms}
disk: {sync: 3 ms}
clients:
  - start: 3 s
    timeout: 3 s
    config: {finish: 30 s}
    script_file: etcd-stale-read.lua
end_when: [clients_finished >= 1]
expect: {linearizable: true, operations: 5}
