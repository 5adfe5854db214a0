# This scenario fails before etcd 3.4.32 (etcd's issue 17780). If the newest revision is a
# deletion, a compaction removes its last trace. If etcd dies before it has recorded the
# end of the compaction, it starts with an older revision. That needs a last batch that is
# full, so the batches are small here. It passes with their default size:
#   --set nodes.variables.BATCH=1000
title: The revision of etcd falls after a kill during a compaction
duration: 30 s
nodes:
  count: 1
  variables: {BATCH: 1}
  command: >
    etcd --heartbeat-interval 10 --election-timeout 100 --experimental-compaction-batch-limit $BATCH
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$NODE_IP:2379
  log: {ready: ready to serve client requests}
network: {links: delay 1ms}
disk: {sync: 3 ms}
clients:
  - script: |
      local etcd, newest = require("etcd").client(), 1
      repeat
        local key = choose{"key1", "key2"}
        local request = choose{{"kv/put", {key = key, value = key}}, {"kv/deleterange", {key = key}},
                               {"kv/compaction", {revision = newest, physical = true}}}
        local good, _, revision = pcall(etcd.call, etcd, table.unpack(request))
        if good then
          assert(revision >= newest, ("the revision falls from %d to %d"):format(newest, revision))
          newest = revision
          count(request[1] == "kv/compaction" and "compactions" or "changes")
        end
        sleep("20..150 ms")
      until good and now() > duration("10 s")
      count("clients_finished")
faults:
  start: 1 s
  stop: 9 s
  random: [{kind: kill, every: 700 ms, for: 10..50 ms}]
end_when: [clients_finished >= 1]
expect: {criteria: [compactions >= 3, changes >= 20]}
