# Needs: conda-forge/redis-server=8.8.0
# Shows: a permanent field is lost
# Control: clients.0.config.ttl=100
title: Redis loses a field at a restart although HPERSIST has made it permanent
duration: 20 s
nodes:
  count: 1
  command: exec env/bin/redis-server --protected-mode no --appendonly yes --appendfsync always
  share: [env]
clients:
  - config: {ttl: 1}
    script: |
      local redis = require("redis").store()
      redis:call("HSET", "h", "field", 1, "other", 2)
      redis:call("HEXPIRE", "h", config.ttl, "FIELDS", 1, "field")
      redis:call("HPERSIST", "h", "FIELDS", 1, "field")
      sleep("2 s")
      assert(redis:call("HGET", "h", "field") == "1")
      fault{kind = "stop", nodes = "n1", duration = "1 s"}
      sleep("2 s")
      assert(redis:call("HGET", "h", "other") == "2")
      assert(redis:call("HGET", "h", "field") == "1", "a permanent field is lost")
end_when: [clients]
