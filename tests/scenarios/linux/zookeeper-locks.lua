-- SPDX-License-Identifier: Apache-2.0
-- The lock of ZooKeeper's recipes, with polling in place of watches. Each attempt has its
-- own session and adds a numbered node. The lowest number holds the lock, and is the fence.
local renew = require "zookeeper-session"

-- A session lasts for at least a second, so a holder has the lock for at least 500 ms.
local EPHEMERAL_SEQUENTIAL, WAIT = 3, duration("500 ms")
local lock, session = {}, nil

function lock.acquire()
  local deadline = now() + WAIT
  session = renew()
  session:create("/lock", "")
  local own = assert(session:create("/lock/", "", EPHEMERAL_SEQUENTIAL)):match("%d+")
  while true do
    local first = session:children("/lock")[1]
    assert(now() < deadline, "timeout: the lock is taken")
    if first == own then return tonumber(own) end
    sleep("20 ms")
  end
end

function lock.release()
  if session then session:close() end
end

require "locks" (lock)
