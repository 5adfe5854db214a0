# Needs: etcd-server
title: etcd keeps its promises for keys, transactions, revisions, watches and leases under all faults
duration: 90 s
nodes:
  count: {choose: [1, 3, 3, 3]}
  clock: {offset: 50 ms} # etcd draws its election timeouts from the time of its start
  command: |
    for n in $(seq $NODE_COUNT); do all=$all${all:+,}n$n=http://10.0.0.$n:2380; done
    exec etcd --name $NODE_NAME --initial-cluster $all --heartbeat-interval $((ETCD_ELECTION_TIMEOUT / 10)) \
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$NODE_IP:2380 \
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$NODE_IP:2379
  variables:
    ETCD_ELECTION_TIMEOUT: {choose: [500, 1000]}
    ETCD_PRE_VOTE: {choose: [true, false]}
    ETCD_SNAPSHOT_COUNT: {choose: [2, 10, 100000]}
    ETCD_BACKEND_BATCH_INTERVAL: {choose: [10ms, 100ms]}
    ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT: {choose: [1, 10, 1000]}
    ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL: {choose: [200ms, 10m]}
  restart: 300 ms
  log:
    ready: ready to serve client requests
    leader: became leader at term (?<term>\d+)
    follower: became follower at term (?<term>\d+)
    candidate: became candidate at term (?<term>\d+)
network: {links: delay 1ms 500us loss 0.1%}
disk: {sync: 3 ms}
clients:
  - count: 2
    start: 2 s
    timeout: {choose: [500 ms, 3 s]}
    config: {finish: 15 s, think: {choose: [50..200 ms, 0.5..2 s]}, lists: {choose: [true, false]}, consistency: strict-serializable}
    script: |
      local workload = config.lists and require "appends" or require "registers"
      workload(require("etcd").client())
  - start: 2 s
    timeout: 3 s
    script_file: etcd-mix.lua
    config: # The numbers are the weights of operations.
      finish: 15 s
      think: {choose: [0..100 ms, 0..300 ms]}
      put: {choose: [2, 10]}
      range: {choose: [2, 10]}
      delete: {choose: [0, 2, 10]}
      compact: {choose: [0, 1, 5]}
      defragment: {choose: [0, 0, 1]}
      transfer: {choose: [0, 0, 1]}
      lease: {choose: [0, 1]}
      watches: {choose: [true, true, false]}
faults: {start: 3 s, stop: 13 s, nemesis: [all]}
end_when: [clients]
