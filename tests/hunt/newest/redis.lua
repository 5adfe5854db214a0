-- SPDX-License-Identifier: Apache-2.0
-- The client and the operator of redis.yaml.
local mix = require "redis-mix"
local servers, SLOTS = mix.servers, {a = 15495, b = 3300, c = 7365}
local function setting(name) return servers[1]:call("CONFIG", "GET", name)[2] end
local cluster = eventually("2 s", function() return setting("cluster-enabled") end) == "yes"
local failovers = cluster and #nodes > 3 or not cluster and chance("50%")
local durable = setting("appendonly") == "yes" and setting("appendfsync") == "always"

local names = {}
for node, server in ipairs(cluster and servers or {}) do
  names[node] = server:call("CLUSTER", "MYID")
  server:call("CLUSTER", "SET-CONFIG-EPOCH", node)
  if node <= 3 then server:call("CLUSTER", "ADDSLOTSRANGE", (node - 1) * 16384 // 3, node * 16384 // 3 - 1) end
end
eventually("30 s", function()
  local complete = true
  for node, server in ipairs(cluster and servers or {}) do
    local view = server:call("CLUSTER", "NODES")
    if node > 1 and not view:find("\n.") then server:call("CLUSTER", "MEET", "10.0.0.1", 6379) end -- It can time out.
    for _, name in ipairs(names) do complete = complete and view:find(name) end
  end
  assert(complete, "a node does not know all others")
end, "200 ms")
for node = 4, cluster and #nodes or 0 do
  eventually("30 s", function() servers[node]:call("CLUSTER", "REPLICATE", names[node - 3]) end, "200 ms")
end

-- Moves the slot of a tag to a node, key by key. Each step is repeated until it succeeds.
local holders = {a = 3, b = 1, c = 2}
local function migrate(to)
  local tag = choose{"a", "b", "c"}
  local from, slot = holders[tag], SLOTS[tag]
  if from == to then return end
  local function call(node, ...) return servers[node]:call(...) end
  local function set(node, ...) -- A power loss can undo SETSLOT until the configuration is synced.
    call(node, "CLUSTER", "SETSLOT", slot, ...)
    call(node, "CLUSTER", "SAVECONFIG")
  end
  local function step(f) eventually("60 s", f, "200 ms") end
  print("move", slot, from, to)
  step(function()
    set(to, "IMPORTING", names[from])
    set(from, "MIGRATING", names[to])
    for _, key in ipairs(call(from, "CLUSTER", "GETKEYSINSLOT", slot, 1000)) do
      call(from, "MIGRATE", "n" .. to, 6379, key, 0, 1000, "REPLACE")
    end
  end)
  for _, node in ipairs{to, from, 6 - to - from} do step(function() set(node, "NODE", names[to]) end) end
  holders[tag] = to
end
local atomic = failovers or chance("70%")
mix.may(cluster and not atomic, migrate, migrate)
mix.may(true, "BGSAVE", "BGREWRITEAOF", "CLIENT KILL TYPE replica|master", "MEMORY PURGE")
mix.may(failovers, "FLUSHALL |ASYNC")
mix.may(failovers and not cluster, "FAILOVER TIMEOUT 500", "REPLICAOF NO_ONE|n1_6379",
        "REPLICAOF n1|n2 6379", "SWAPDB 0 1")
mix.may(failovers and cluster, "CLUSTER FAILOVER", "CLUSTER FAILOVER |FORCE")
mix.may(cluster and atomic, "CLUSTER MIGRATION IMPORT 3300_3300|7365_7365|15495_15495",
  "CLUSTER MIGRATION IMPORT 3000_3400|7000_7400", "CLUSTER MIGRATION CANCEL ALL")
local avoided = {"CAS", "VADD.*%$f", "IDMP_", "STREAMS @x 0"} -- See seedbed-known.yaml.
if setting("aof-use-rdb-preamble") == "no" then table.move({"VADD", "XDEL", "XACKDEL", "MAXLEN"}, 1, 4, 5, avoided) end
local acknowledged = mix.run({"a", "b", "c"}, "16 s", avoided)

-- Returns the master of each node, and the owner of each tag.
local function settle()
  local masters, owners, agreed = {}, {}, nil
  for node, server in ipairs(servers) do
    if not cluster and failovers then
      pcall(server.call, server, "FAILOVER", "ABORT")
      server:call("REPLICAOF", table.unpack(node == 1 and {"NO", "ONE"} or {"n1", 6379}))
    end
    masters[node] = tonumber((mix.info(node, "master_host") or ""):match("%d+$")) or node
    assert(masters[node] == node or mix.info(node, "master_link_status") == "up", "a replica has no link")
    if cluster then
      local state, view = server:call("CLUSTER", "INFO"), ""
      assert(state:find("cluster_state:ok"), "the cluster is down")
      assert(state:find("migration_active_tasks:0"), "a migration does not end")
      for _, range in ipairs(server:call("CLUSTER", "SLOTS")) do
        view = ("%s %d-%d %s"):format(view, range[1], range[2], range[3][1])
        for tag, slot in pairs(SLOTS) do
          if range[1] <= slot and slot <= range[2] then owners[tag] = tonumber(range[3][1]:match("%d+$")) end
        end
      end
      assert(view == (agreed or view), "two nodes disagree about the slots")
      agreed = view
    end
  end
  for tag in pairs(SLOTS) do servers[owners[tag] or 1]:call("SET", "{" .. tag .. "}last", 1) end
  for node, master in ipairs(masters) do
    if node ~= master then
      mix.compare(mix.dump(master), mix.dump(node), "in a replica")
      assert(servers[node]:call("DEBUG", "DIGEST") == servers[master]:call("DEBUG", "DIGEST"),
             "the digest differs in a replica")
    end
  end
  return masters, owners
end
sleep("2 s")
local masters, owners = eventually("40 s", settle, "2 s")
for tag, numbers in pairs(acknowledged) do mix.check(owners[tag] or 1, tag, numbers, durable and not failovers) end
mix.restart(masters[choose(nodes)], durable and "crash" or "stop")
