# Needs: conda-forge/redis-server=8.8.0
# Shows: an acknowledged write is lost
# Control: nodes.variables.THREADS=1
title: Redis with io-threads and appendfsync always loses an acknowledged write
duration: 100 s
nodes:
  count: 1
  variables: {THREADS: 2}
  command: exec env/bin/redis-server --protected-mode no --appendonly yes --appendfsync always --io-threads $THREADS
  share: [env]
network: {links: delay 1ms}
disk: {sync: 50 ms}
clients:
  - script: |
      local resp = require "resp"
      for round = 1, 30 do -- The threads race, and a power loss may keep what was not synced.
        local first, second = resp.client("n1:6379"), resp.client("n1:6379")
        eventually("5 s", function() return first:call("PING") and second:call("PING") end, "100 ms")
        assert((tonumber(second:call("GET", "b")) or 0) == round - 1, "an acknowledged write is lost")
        spawn(pcall, first.call, first, "SET", "a", round)
        sleep("20 ms") -- The second write arrives during the sync of the first.
        second:call("SET", "b", round)
        fault{kind = "crash", nodes = "n1"}:heal()
      end
end_when: [clients]
