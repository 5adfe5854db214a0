# This scenario fails. JetStream acknowledges a message once a majority has written it,
# but syncs its files only every two minutes. A power loss of all nodes loses messages,
# or the whole stream. Version 2.9 has no setting against that; later ones can sync
# each write. It passes if only the processes die:
#   --set faults.random.0.kind=kill
# A stream in memory does not survive even that, so it fails again with
#   --set clients.0.config.storage=memory
title: NATS JetStream loses acknowledged messages at a power loss
duration: 60 s
nodes:
  count: 3
  command: >
    nats-server --name $NODE_NAME --jetstream --store_dir . --cluster_name main
    --cluster nats://$NODE_IP:6222 --routes nats://n1:6222,nats://n2:6222,nats://n3:6222
  log:
    ready: Server is ready
    leader: JetStream cluster new stream leader
network: {links: delay 1ms}
clients:
  - config: {finish: 23 s, storage: file}
    script_file: nats-jetstream.lua
faults:
  start: 13 s # the first election takes up to 9 s
  stop: 20 s
  random:
    - {kind: crash, nodes: all, every: 6 s, for: 0.1..1 s}
    - {kind: link, every: 4 s, netem: delay +20ms loss 5%, for: 0.5..2 s}
    - {kind: disk-slow, every: 4 s, amount: 1..20 ms, for: 0.5..2 s}
end_when: [clients_finished >= 1]
expect: {operations: 40}
