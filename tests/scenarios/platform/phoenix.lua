-- SPDX-License-Identifier: Apache-2.0
-- What the tests of experiments share. They call the gateway as any user does, and
-- also run live. There, `speedup` shortens pauses and durations, but no limits.
local http = require "http"

local phoenix = {}

function phoenix.time(text) return duration(text) // (config.speedup or 1) end
function phoenix.sleep(text) sleep(phoenix.time(text)) end

-- Requests go to the nodes in turn, as behind a load balancer.
local turn = 0
local function post(path, body, options)
  turn = turn + 1
  local answer = http.post(nodes[turn % #nodes + 1], path, body, options)
  if answer.status ~= 200 then
    error(("%s: failed: %d %s: %s"):format(path, answer.status, answer.json.error,
                                           answer.json.message), 0)
  end
  return answer.json
end

-- Returns a session. `session.get{id = 7}` calls that operation of experiments.
function phoenix.login(user)
  local session = {token = post("/login", {user = user, password = user .. "-password"}).token}

  function session.call(operation, request)
    return post("/api/" .. operation, request or {}, {token = session.token})
  end

  function session.wait_for(id, state, limit)
    return post(("/api/experiments/wait_for?wait=%dns"):format(duration(limit)),
                {id = id, state = state},
                {token = session.token, limit = duration(limit) + duration("5 s")})
  end

  return setmetatable(session, {__index = function(_, name)
    return function(request) return session.call("experiments/" .. name, request) end
  end})
end

-- Waits for the cluster, the generator and the collectors. Returns a session of admin.
function phoenix.setup(collectors)
  return eventually("30 s", function()
    local admin = phoenix.login("admin")
    admin.call("registry/lookup", {name = "generator"})
    assert(#admin.call("registry/list", {namespace = "collectors"}).names == collectors)
    return admin
  end, "200 ms")
end

-- Returns the status and the code with which the gateway refuses, as in "403 forbidden".
function phoenix.refusal(operation, request)
  local done, failure = pcall(operation, request)
  return not done and (failure:match("failed: (%d+ [%w_]+):") or error(failure, 0))
end

-- Returns the states that an experiment has been in, with spaces between them.
function phoenix.states(experiment)
  local states = {}
  for i, condition in ipairs(experiment.conditions) do states[i] = condition.state end
  return table.concat(states, " ")
end

-- Calls f(1) to f(count) at the same time, and returns the list of their results.
function phoenix.in_parallel(count, f)
  local results = {}
  for i = 1, count do results[i] = spawn(f, i) end
  for i = 1, count do results[i] = await(results[i]) end
  return results
end

return phoenix
