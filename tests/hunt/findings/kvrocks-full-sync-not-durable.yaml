# Needs: conda-forge/kvrocks=2.14.0
# Shows: Failed to open the database: Corruption
# Control: clients.0.config.wait=45s
title: A replica of Kvrocks cannot start after a full sync and a power loss
duration: 120 s
nodes:
  count: 2
  command: exec env/bin/kvrocks -c kvrocks.conf
  share: [env]
  texts:
    kvrocks.conf: |
      bind 0.0.0.0
      dir data
      log-dir stdout
      workers 1
      rocksdb.write_options.sync yes
      rocksdb.write_buffer_size 1
      rocksdb.wal_ttl_seconds 0
      rocksdb.wal_size_limit_mb 0
  log: {violation: Failed to open the database}
clients:
  - start: 2 s
    config: {wait: 1 s} # After 45 s, Linux has written the files back.
    script: |
      local master, replica = require("resp").client("n1:6666"), require("resp").client("n2:6666")
      local function has_caught_up() return replica:call("GET", "key10") == "value" end
      for number = 1, 10 do -- Without the old logs, the replica needs a full sync.
        master:call("SET", "key" .. number, "value")
        master:call("FLUSHMEMTABLE")
      end
      replica:call("SLAVEOF", "10.0.0.1", 6666)
      eventually("20 s", has_caught_up, "200 ms")
      sleep(config.wait)
      fault{kind = "crash", nodes = "n2"}:heal()
      eventually("20 s", has_caught_up, "200 ms")
end_when: [clients]
