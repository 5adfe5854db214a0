-- SPDX-License-Identifier: Apache-2.0
-- While a follower reads, holds back the messages to the leader, and then pauses it. Once
-- the others have acknowledged a write, asks the old leader for the value, and ends the
-- faults. Repeats that with other delays until the time config.finish.
local etcd = require "etcd"

local KEY, written = "key1", 0

-- Returns the leader and the followers, or false unless exactly one node leads.
local function roles()
  local leader, followers = nil, {}
  for _, node in ipairs(nodes) do
    local status = etcd.client(node):query("maintenance/status", {})
    if status.leader == status.header.member_id then
      leader = node
    else
      table.insert(followers, node)
    end
  end
  return #followers == #nodes - 1 and leader, followers
end

local function read(node) return spawn(pcall, etcd.get, etcd.client(node), KEY) end

while now() < duration(config.finish) do
  local leader, followers = eventually("30 s", roles, "100 ms")
  read(choose(followers))
  sleep("0..30 ms")
  -- The heartbeats must go on arriving. A clog would also hold TCP's acknowledgements for them.
  local blocks, clogs = {}, {}
  for index, node in ipairs(followers) do
    blocks[index] = fault{kind = "block-send", nodes = node}
  end
  sleep("0..1 s")
  local pause = fault{kind = "pause", nodes = leader}
  for index, node in ipairs(followers) do
    clogs[index] = fault{kind = "clog", nodes = node, to = leader}
    blocks[index]:heal()
  end
  sleep("2 s")
  eventually("30 s", function()
    written = written + 1
    etcd.client(choose(followers)):put(KEY, ("%08d"):format(written))
  end)
  local late = read(leader)
  pause:heal()
  for _, clog in ipairs(clogs) do
    spawn(function() sleep("0..400 ms") clog:heal() end)
  end
  await(late)
  count("pauses")
  sleep("500 ms")
end
count("clients_finished")
