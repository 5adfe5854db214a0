title: Scripts and the client program kv share keys, under faults
duration: 5 s
nodes: {count: 3, program: raft-kv}
network: {links: "delay 2ms 1ms loss 1%"}
clients:
  - {count: 2, rate: 20/s, keys: 8, mix: {read: 50, write: 50}}
  - name: scripts
    count: 3
    script: |
      local kv = require "kv"
      local made = 0
      local function key() return "k" .. math.random(0, 7) end
      local function value()
        made = made + 1
        return ("s%d.%d.%d."):format(me.id, me.incarnation, made)
      end
      load{users = 5, think = "0..100 ms", mix = {
        get = {4, function() kv.get(key()) end},
        put = function() kv.put(key(), value()) end,
        append = function() kv.append(key(), value()) end,
        delete = function() kv.delete(key()) end,
        swap = function()
          local name = key()
          return (kv.cas(name, kv.get(name), value()))
        end,
        abandon = function()
          pcall(eventually, "1..9 ms", function() kv.put(key(), value()) end)
        end}}
faults:
  stop: 4 s
  random:
    - {kind: kill, every: 1 s, nodes: leader, for: 100..500 ms}
    - {kind: kill, every: 1 s, nodes: "scripts:one", for: 10..200 ms}
    - {kind: partition, every: 2 s, nodes: leader, for: 100..900 ms}
expect:
  linearizable: true
  criteria: ["load_get_ok >= 20"]
