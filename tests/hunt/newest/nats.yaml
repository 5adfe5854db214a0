# Needs: unstable/nats-server
title: NATS JetStream keeps, removes and delivers messages as it has acknowledged, under all faults
duration: 300 s
nodes:
  count: {choose: [1, 3, 3]}
  command: |
    [ $NODE_COUNT = 1 ] || cluster="--cluster_name main --cluster nats://$NODE_IP:6222 --routes nats://n1:6222,nats://n2:6222,nats://n3:6222"
    exec env/usr/sbin/nats-server --name $NODE_NAME --config nats.conf $cluster
  share: [env]
  texts:
    nats.conf: "jetstream {store_dir: data, sync_interval: $SYNC, meta_compact: $META_COMPACT, key: '$KEY'}"
  variables:
    SYNC: always
    META_COMPACT: {choose: [0, 2]}
    KEY: {choose: ["", "", "", secret]}
  restart: 300 ms
  log:
    ready: Server is ready
    leader: new stream leader for '\$G > log'
network: {links: delay 1ms 500us}
disk: {sync: 3 ms}
clients:
  - start: 1 s
    script_file: nats-mix.lua
    config:
      finish: 47 s
      think: {choose: [0..300 ms, 0..1 s]}
      size: {choose: [10, 4000]}
      replicas: {choose: [1, 3, 3, 3]}
      retention: {choose: [limits, limits, workqueue, interest]}
      compression: {choose: [none, none, none, s2]}
      max_msgs: {choose: [-1, -1, 20]}
      max_bytes: {choose: [-1, 100000]} # A small stream has small blocks.
      history: {choose: [-1, -1, 1, 3]} # as in a key-value bucket
      # The other numbers are the weights of operations.
      publish: 10
      update: {choose: [0, 5]}
      batch: {choose: [0, 3]}
      rollup: {choose: [0, 0, 1]}
      delete: {choose: [0, 3]}
      purge: {choose: [0, 1]}
      increment: {choose: [0, 3]}
      consume: {choose: [0, 2, 8]}
      step_down: {choose: [0, 1]}
      scale: {choose: [0, 0, 1]}
faults: {start: 10 s, stop: 45 s, nemesis: [all]} # The first election takes up to 9 s.
end_when: [clients]
