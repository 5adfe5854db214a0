# Needs: redis-server
title: Redis keeps what its settings promise, and its replica agrees after all faults
duration: 80 s
nodes:
  count: 2
  command: |
    [ $NODE = 1 ] || set -- --replicaof n1 6379
    sync # Redis does not sync the log that it loads.
    exec redis-server redis.conf "$@"
  texts:
    redis.conf: |
      protected-mode no
      appendonly yes
      appendfsync $APPENDFSYNC
      auto-aof-rewrite-min-size $REWRITE
      aof-use-rdb-preamble $PREAMBLE
      save $SAVE_S 1
      repl-diskless-sync $DISKLESS
      repl-diskless-sync-delay 0
  variables:
    APPENDFSYNC: {choose: [always, everysec, "no"]}
    REWRITE: {choose: [2kb, 64mb]}
    PREAMBLE: {choose: ["yes", "no"]}
    SAVE_S: {choose: [1, 3600]}
    DISKLESS: {choose: ["yes", "no"]}
  restart: 2 s
  log: {ready: Ready to accept connections}
network: {links: delay 1ms 500us loss 0.1%}
clients:
  - count: 2
    start: 500 ms
    config: {think: {choose: [10..100 ms, 50..400 ms]}}
    script: |
      local resp, owned, hash = require "resp", require "owned" (), "hash" .. me.id
      local master, replica = resp.client("n1:6379"), resp.client("n2:6379")
      local function fields(server)
        local list, found = server:call("HGETALL", hash), {}
        for index = 1, #list, 2 do found[list[index]] = list[index + 1] end
        return found
      end
      local durable = eventually("5 s", function() return master:call("CONFIG", "GET", "appendfsync") end)[2] == "always"
      while now() < duration("18 s") do
        local field, value = "f" .. math.random(8), chance("80%") and tostring(now())
        local command = value and {"HSET", hash, field, value} or {"HDEL", hash, field}
        owned.change({field}, value, master.call, master, table.unpack(command))
        local good, found = pcall(fields, master)
        if good and durable then owned.check(found) end
        sleep(config.think)
      end
      eventually("40 s", function()
        local json = require "json"
        master:call("INCR", "last")
        assert(json.encode(fields(master)) == json.encode(fields(replica)), "the replica differs")
      end, "500 ms")
faults: {start: 2 s, stop: 16 s, nemesis: [all]}
end_when: [clients]
