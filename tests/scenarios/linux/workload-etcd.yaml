title: Transactions of etcd are strictly serializable under all faults
duration: 90 s
nodes:
  count: 3
  clock: {offset: 50 ms} # etcd draws its election timeouts from the time of its start
  command: >
    etcd --name $NODE_NAME
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$NODE_IP:2380
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$NODE_IP:2379
    --initial-cluster n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380,n3=http://10.0.0.3:2380
  restart: 1 s
  log: {ready: ready to serve client requests}
network: {links: delay 1ms 500us}
clients:
  - count: 4
    after_ready: true
    workload: appends
    config: {driver: etcd, think: 50..200 ms}
faults: {start: ready, stop: 8 s, nemesis: [all]}
end_when: [clients]
