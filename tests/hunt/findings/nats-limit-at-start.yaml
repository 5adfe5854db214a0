# Needs: unstable/nats-server
# Shows: of 21 subjects are left
# Control: clients.0.config.fault=stop
title: A nearly empty stream of NATS loses messages at a kill
duration: 600 s
nodes:
  count: 1
  command: exec env/usr/sbin/nats-server --config nats.conf
  share: [env]
  texts: {nats.conf: "jetstream {store_dir: data, sync_interval: always}"}
network: {links: delay 1ms}
clients:
  - config: {fault: kill}
    script: |
      local js = require "jetstream"
      js.api("STREAM.CREATE.s", {name = "s", subjects = {"s.>"}, max_msgs_per_subject = 1, max_bytes = 100000})
      for number = 1, 20 do
        js.publish("s.constant" .. number, "value")
        for _ = 1, 10 do js.publish("s.changing", ("x"):rep(1000)) end
      end
      assert(js.api("STREAM.INFO.s").state.num_subjects == 21)
      fault{kind = config.fault, nodes = "n1", duration = "1 s"}
      sleep("2 s")
      local left = js.api("STREAM.INFO.s").state.num_subjects
      assert(left == 21, left .. " of 21 subjects are left")
end_when: [clients]
