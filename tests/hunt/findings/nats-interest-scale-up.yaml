# Needs: unstable/nats-server
# Shows: acknowledged messages, and none was consumed
# Control: clients.0.config.retention=limits
title: New replicas of an interest stream of NATS lack acknowledged messages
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
  - config: {retention: interest}
    script: |
      local js, nats = require "jetstream", require "nats"
      js.api("STREAM.CREATE.s", {name = "s", retention = config.retention, num_replicas = 1})
      js.api("CONSUMER.CREATE.s.reader", {stream_name = "s", config = {durable_name = "reader", ack_policy = "explicit"}})
      for number = 1, 100 do
        if number == 6 then js.api("STREAM.UPDATE.s", {name = "s", retention = config.retention, num_replicas = 3}) end
        js.publish("s", "message")
        sleep(number .. " ms")
      end
      eventually("60 s", function() return not js.api("STREAM.INFO.s").cluster.desired end, "1 s")
      for _, name in ipairs{"n1", "n2", "n3"} do
        local found = eventually("60 s", function()
          local info = js.api("STREAM.INFO.s")
          if info.cluster.leader == name then return info.state.messages end
          nats.api("STREAM.LEADER.STEPDOWN.s", {placement = {preferred = name}})
          return false
        end, "1 s")
        assert(found >= 100, ("the leader has %d of 100 acknowledged messages, and none was consumed"):format(found))
      end
end_when: [clients]
