# Needs: unstable/nats-server
# Shows: stream not found
# Control: clients.0.config.before=write msgs/2.blk
title: NATS deletes an encrypted stream after a kill
duration: 600 s
nodes:
  count: 1
  command: exec env/usr/sbin/nats-server --config nats.conf
  share: [env]
  texts: {nats.conf: "jetstream {store_dir: data, sync_interval: always, key: secret}"}
network: {links: delay 1ms}
clients:
  - config: {before: rename msgs/2.key*}
    script: |
      local js, nats = require "jetstream", require "nats"
      js.api("STREAM.CREATE.s", {name = "s", max_bytes = 100000})
      for _ = 1, 3 do js.publish("s", ("x"):rep(10000)) end -- A block has room for 32,000 bytes.
      spawn(fault, {kind = "kill", nodes = "n1", before = config.before, duration = "1 s"})
      sleep("100 ms")
      assert(nats.request{"s", ("x"):rep(10000)}.error)
      assert(js.api("STREAM.INFO.s").state.messages == 3)
end_when: [clients]
