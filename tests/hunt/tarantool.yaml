# Needs: tarantool
title: Tarantool keeps what it has acknowledged, and its replicas agree after all faults
duration: 100 s
nodes:
  count: 3
  command: exec tarantool tarantool-server.lua
  share: [tarantool-server.lua]
  variables:
    MODE: {choose: [replicas, synchronous, masters]}
    ENGINE: {choose: [memtx, vinyl]}
    VINYL_MEMORY: {choose: [1048576, 134217728]}
    WAL_SIZE: {choose: [2000, 268435456]}
    CHECKPOINT_S: {choose: [1, 5, 3600]}
    CHECKPOINTS: {choose: [1, 2, 10]}
    HEARTBEAT_S: {choose: [0.2, 1]}
    SYNCHRO_S: {choose: [0.5, 5]}
  restart: 300 ms
  log: {ready: serving clients, violation: " F> "} # F is the level "fatal".
network: {links: delay 1ms 500us loss 0.1%}
clients:
  - count: 2
    start: 3 s
    config: &config {finish: 22 s, think: {choose: [10..100 ms, 50..400 ms]}, consistency: strict-serializable}
    script: require "appends" (require("lines").lists{1})
  - count: 3 # Each has rows of its own, and a node that it prefers.
    start: 3 s
    config: *config
    script: |
      local ask, owned, json = require("lines").ask, require "owned" (), require "json"
      local function rows(node, index)
        local found = {}
        for _, row in ipairs(ask(node, "select", index)) do
          if row[1]:find(me.id .. "/") then found[row[1]] = row[2] end
        end
        return found
      end
      local home = pcall(ask, me.index, "delete", {"none"}) and me.index or 1
      while now() < duration(config.finish) do
        local verb, row = choose{"replace", "upsert", "delete"}, {me.id .. "/" .. math.random(8), now() // 1000}
        owned.change({row[1]}, verb ~= "delete" and row[2], ask, home, verb, row)
        local good, found = pcall(rows, home, choose{"key", "value"})
        if good then owned.check(found) end
        sleep(config.think)
      end
      eventually("60 s", function()
        for _, node in ipairs(nodes) do
          for _, index in ipairs{"key", "value"} do
            assert(json.encode(rows(node, index)) == json.encode(rows(home, "key")), "the rows of two nodes differ")
          end
          assert(json.encode(ask(node, "lists")) == json.encode(ask(1, "lists")), "the lists of two nodes differ")
        end
      end, "1 s")
faults: {start: 4 s, stop: 18 s, nemesis: [all]}
end_when: [clients]
