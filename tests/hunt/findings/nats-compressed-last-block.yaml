# Needs: unstable/nats-server
# Shows: no message found
# Control: clients.0.config.compression=none
title: A compressed stream of NATS loses its messages after a kill
duration: 600 s
nodes:
  count: 3
  command: >
    exec env/usr/sbin/nats-server --config nats.conf --name $NODE_NAME --cluster_name main
    --cluster nats://$NODE_IP:6222 --routes nats://n1:6222,nats://n2:6222,nats://n3:6222
  share: [env]
  texts: {nats.conf: "jetstream {store_dir: data, sync_interval: always}"}
network: {links: delay 1ms}
clients:
  - config: {compression: s2}
    script: |
      local js, STREAMS = require "jetstream", 8 -- Each stream is another try at the race.
      for i = 1, STREAMS do
        js.api("STREAM.CREATE.s" .. i, {name = "s" .. i, num_replicas = 3, compression = config.compression})
      end
      for _, kind in ipairs{"stop", "kill", "stop"} do -- A graceful stop takes a snapshot.
        for i = 1, 3 * STREAMS do js.publish("s" .. i % STREAMS + 1, "message") end
        fault{kind = kind, nodes = "all", duration = "2 s"}
        sleep("3 s")
      end
      for i = 1, STREAMS do
        for seq = 1, 9 do js.api("STREAM.MSG.GET.s" .. i, {seq = seq}) end
      end
end_when: [clients]
