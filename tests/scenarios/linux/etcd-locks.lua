-- SPDX-License-Identifier: Apache-2.0
-- Uses etcd's lock service. Each attempt has a lease of config.ttl seconds, which the
-- client keeps alive. The fence is the revision at which the lock's key was created.
local etcd = require("etcd").client()

local lock, lease = {}, nil

background(function()
  while true do
    sleep(config.ttl * duration("1 s") // 4)
    if lease then spawn(pcall, etcd.call, etcd, "lease/keepalive", {ID = lease}) end
  end
end)

function lock.acquire()
  lease = etcd:call("lease/grant", {TTL = config.ttl}).ID
  local key = etcd:call("lock/lock", {name = "lock", lease = lease}, "5 s").key
  -- etcd 3.4 also grants a lock whose lease has expired during the wait.
  local found = assert(etcd:query("kv/range", {key = key}).kvs, "failed: the lease has expired")
  return tonumber(found[1].create_revision)
end

function lock.release()
  if not lease then return end
  local good, why = pcall(etcd.call, etcd, "lease/revoke", {ID = lease})
  assert(good or why:find("lease not found"), why)
  lease = nil
end

require "locks" (lock)
