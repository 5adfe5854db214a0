-- SPDX-License-Identifier: Apache-2.0
-- Takes a lock and holds it for config.hold, again and again until the time
-- config.finish, which must be after the last fault. Then it takes the lock once more.
-- The history says when the client believes that it has the lock. The run checks that no
-- two clients do so at once, and that each holder has a higher fence than the last.
local history, work = require "history", require "workload-steps"

-- Returns true if the client has had the lock.
local function take_turn(lock)
  local operation <close> = history.invoke("acquire", "lock")
  local good, result = pcall(lock.acquire, lock)
  if good then
    operation:ok(result)
    sleep(work.time("hold"))
    history.invoke("release", "lock", result):ok()
  else
    assert(result:find("failed:") or result:find("timeout:"), result)
    operation:fail()
  end
  eventually("30 s", function() lock:release() end, "200 ms")
  return good
end

-- lock:acquire() returns the fence, an integer, or raises an error with "failed:" or
-- "timeout:". lock:release() is called after each attempt, until it raises no error.
-- It must also withdraw an attempt whose outcome is not known.
return function(lock)
  history.model("fenced-lock")
  repeat
    local last = now() >= work.time("finish")
    local held = take_turn(lock)
    sleep(work.time("think"))
  until last and held
  count("clients_finished")
end
