-- SPDX-License-Identifier: Apache-2.0
local coordination = require("services").coordination

local LEASE, PATIENT = duration("2 s"), {wait = "20 s", limit = "25 s"}
local name = "worker_" .. me.index

-- The workers agree on a leader, and begin together.
sleep("0..1 s")
local leader = coordination.campaign({name = "chief", owner = name, lease = 30 * LEASE}, PATIENT)
fact("arrives", {leader = leader.owner})
coordination.arrive({name = "start", agent = name, count = #groups.workers}, PATIENT)
fact("begins")

-- A worker does not wait long for the lock. Some holders stall beyond their lease.
for turn = 1, math.huge do
  local claim = {name = "printer", owner = name .. "_" .. turn, lease = LEASE, queue = true}
  local safe_until = now() + LEASE
  local ok, lock = pcall(coordination.acquire_lock, claim, {wait = "300 ms"})
  if ok and now() < safe_until then
    fact("enters", {token = lock.token, safe_for = safe_until - now()})
    sleep(chance("3%") and "3 s" or "10..200 ms")
    fact("leaves", {token = lock.token})
  end
  count(ok and "locks_held" or "waits_given_up")
  pcall(coordination.release_lock, claim)
end
