-- SPDX-License-Identifier: Apache-2.0
-- Writes one key until the time config.finish, and watches it at every node. Each watcher
-- must get every revision once, in order, and with the value that was written.
local etcd = require "etcd"

local KEY = "key1"
local values, seen = {}, {} -- the value of each revision; the last revision of each watcher

local function agree(value, revision)
  values[revision] = values[revision] or value
  assert(values[revision] == value,
         ("revision %d has the values %s and %s"):format(revision, values[revision], value))
end

local function watch(node)
  while true do
    local from = (config.resume or seen[node] == 1) and seen[node] + 1 or nil
    etcd.client(node):watch(KEY, from, function(value, revision)
      local step = ("from revision %d to %d at n%d"):format(seen[node], revision, node)
      assert(revision > seen[node], "a watch goes back " .. step)
      assert(revision == seen[node] + 1, "a watch skips " .. step)
      agree(value, revision)
      seen[node] = revision
      count("watch_events")
    end)
    sleep("200 ms")
  end
end

for _, node in ipairs(nodes) do
  seen[node] = 1 -- the revision of an empty store
  background(watch, node)
end

local written, newest = 0, nil
repeat
  written = written + 1
  local value = ("%08d"):format(written)
  local good, _, revision = pcall(etcd.call, etcd.client(), "kv/put", {key = KEY, value = value})
  if good then
    agree(value, revision)
    newest = revision
  end
  sleep(config.think)
until good and now() > duration(config.finish)

eventually("25 s", function()
  for node, revision in pairs(seen) do
    assert(revision >= newest, ("a watch stays at revision %d at n%d"):format(revision, node))
  end
end)
count("clients_finished")
