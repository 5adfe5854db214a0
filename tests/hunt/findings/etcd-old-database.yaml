# Needs: unstable/etcd-server
# Shows: a linearizable read at n3 returns an old value
# Control: clients.0.config.fault=kill
title: A member of etcd lacks acknowledged writes after a snapshot and a power loss
duration: 600 s
nodes:
  count: 3
  clock: {offset: 50 ms} # etcd draws its election timeouts from the time of its start
  command: >
    exec env/usr/bin/etcd --name $NODE_NAME --snapshot-count 10
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$NODE_IP:2380
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$NODE_IP:2379
    --initial-cluster n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380,n3=http://10.0.0.3:2380
  share: [env]
network: {links: delay 1ms}
clients:
  - config: {fault: crash}
    script: |
      local etcd, insist = require "etcd", require("workload-steps").insist
      local n1, n3 = etcd.client(1), etcd.client(3)
      for _ = 1, 5 do insist(n3.write, n3, "key", "old") end
      for round = 1, 12 do -- A power loss may also keep the rename.
        local away = fault{kind = "stop", nodes = "n3"}
        sleep("1 s")
        for _ = 1, 20 do insist(n1.write, n1, "key", "new" .. round) end
        fault{kind = "kill", nodes = {1, 2}}:heal() -- After a restart, a leader has no log before its snapshot.
        insist(n1.read, n1, "key")
        away:heal()
        fault{kind = config.fault, nodes = "n3", after = "print closed old backend", duration = "100 ms"}
        sleep("3 s")
        insist(n3.write, n3, "other", round)
        assert(insist(n1.read, n1, "key") == "new" .. round)
        assert(insist(n3.read, n3, "key") == "new" .. round, "a linearizable read at n3 returns an old value")
      end
end_when: [clients]
