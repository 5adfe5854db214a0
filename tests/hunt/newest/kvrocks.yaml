# Needs: conda-forge/kvrocks=2.14.0
title: Kvrocks keeps synced writes, and its replicas converge after all faults
duration: 200 s
nodes:
  count: {choose: [2, 2, 3]}
  clock: {offset: 50 ms}
  command: |
    [ $NODE = 1 ] || set -- --slaveof "10.0.0.1 6379"
    damage='Open.. failed: Corruption: (Sst file size|Bad table magic|block checksum|CURRENT|properties unsorted)'
    if [ $WIPE = yes ] && grep -qsE "$damage" data/db/LOG; then rm -r data; fi
    exec env/bin/kvrocks -c kvrocks.conf "$@"
  share: [env]
  texts:
    kvrocks.conf: |
      bind 0.0.0.0
      port 6379
      dir data
      log-dir stdout
      workers $WORKERS
      use-rsid-psync $RSID
      slave-empty-db-before-fullsync $EMPTY
      purge-backup-on-fullsync $EMPTY
      replication-group-sync $GROUP
      txn-context-enabled $CONTEXT
      rocksdb.write_options.sync $SYNC
      rocksdb.wal_ttl_seconds $WAL_S
      rocksdb.wal_size_limit_mb 0
      rocksdb.level0_file_num_compaction_trigger 2
      rocksdb.enable_blob_files $BLOBS
      rocksdb.min_blob_size 64
      rocksdb.block_cache_size 16
      rocksdb.write_buffer_size 1
      rocksdb.read_options.async_io no
  variables:
    WORKERS: {choose: [1, 3]}
    RSID: {choose: ["yes", "no"]}
    EMPTY: {choose: ["yes", "no"]}
    GROUP: {choose: ["yes", "no"]}
    CONTEXT: {choose: ["yes", "no", "no"]}
    SYNC: {choose: ["yes", "yes", "no"]}
    WAL_S: {choose: [0, 2, 10800]}
    BLOBS: {choose: ["yes", "no"]}
    WIPE: {choose: ["yes", "yes", "yes", "yes", "no"]} # An operator repairs a lost full sync; see seedbed-known.yaml.
  restart: 1 s
  log:
    ready: Ready to accept connections
    violation: '^#[1-9]\d* .*/kvrocks-[\d.]+/src/' # The first function of Kvrocks in a stack trace tells crashes apart.
network: {links: delay 1ms 500us loss 0.1%}
disk: {sync: 2 ms}
clients:
  - start: 1 s
    timeout: 2 s
    config: {think: {choose: [20..100 ms, 50..300 ms]}, admin: {choose: [0.2..1 s, 0.5..3 s]}}
    script: |
      local mix = require "redis-mix"
      local servers = mix.servers
      local function set(name) return servers[1]:call("CONFIG", "GET", name)[2] == "yes" end
      local durable, histories = set("rocksdb.write_options.sync"), set("use-rsid-psync")
      local failovers = histories and chance("50%") -- Without use-rsid-psync, a replica cannot tell two histories apart.
      mix.may(true, "COMPACT", "FLUSHMEMTABLE", "BGSAVE", "CLIENT KILL TYPE slave|master", "DBSIZE SCAN")
      mix.may(failovers, "FLUSHALL|FLUSHDB", "SLAVEOF NO_ONE|10.0.0.1_6379", "SLAVEOF 10.0.0.1|10.0.0.2 6379")
      local acknowledged = mix.run({"a"}, "14 s", {"PFMERGE", "BLOCK"}) -- See seedbed-known.yaml.
      sleep("2 s")
      eventually("60 s", function()
        for node, server in ipairs(servers) do
          if failovers then server:call("SLAVEOF", table.unpack(node == 1 and {"NO", "ONE"} or {"10.0.0.1", 6379})) end
          local known = servers[1]:call("INFO", "replication"):find(("ip=10.0.0.%d,"):format(node))
          if not known and mix.info(node, "master_link_status") == "up" then
            server:call("CLIENT", "KILL", "TYPE", "master") -- A replica needs 120 s to notice that its master has lost power.
          end
          assert(node == 1 or mix.info(node, "master_link_status") == "up", "a replica has no link")
        end
        servers[1]:call("INCR", "last")
        sleep("200 ms")
        for node = 2, (durable or histories) and #nodes or 0 do mix.compare(mix.dump(1), mix.dump(node), "in a replica") end
      end, "3 s")
      mix.check(1, "a", acknowledged.a, durable and not failovers)
      mix.restart(1, durable and "crash" or "stop")
faults: {start: 2 s, stop: 13 s, nemesis: [all]}
end_when: [clients]
