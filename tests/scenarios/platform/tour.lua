-- SPDX-License-Identifier: Apache-2.0
-- What the tours share. A tour is the only client, so it knows each answer and each event.
local json = require "json"
local services = require "services"

local tour = {LONGEST = ("n"):rep(255), TOO_LONG = ("n"):rep(256), YEAR = duration("8766 h")}
local MARGIN = duration("50 ms") -- more than the calls between two waits take
local position = services.cluster.position().after

function tour.absent(found) return found == nil, "nothing" end

function tour.between(low, high)
  return function(found) return found >= low and found <= high, low .. " to " .. high end
end

function tour.length(size)
  return function(found) return #found == size, "a length of " .. size end
end

function tour.list(size, make)
  local list = {}
  for i = 1, size do list[i] = make(i) end
  return list
end

-- Raises an error unless `found` has the fields of `expected`, and returns `found`. Lists must
-- have the same length, floats the same six digits, and a function must return true. Its second
-- result says what it expects.
function tour.like(found, expected, path)
  local good = found == expected
  path = path or "value"
  if type(expected) == "function" then
    good, expected = expected(found)
  elseif math.type(expected) == "float" then
    good = found and math.abs(found - expected) <= 1e-6 * math.abs(expected)
  elseif type(expected) == "table" and type(found) == "table" and #found == #expected then
    for key, value in pairs(expected) do tour.like(found[key], value, path .. "." .. key) end
    good = true
  end
  if not good then
    error(("%s: found %s, expected %s"):format(path, json.encode(found == nil and json.null or found):sub(1, 300),
                                               expected))
  end
  return found
end

function tour.skip_events() position = services.cluster.position().after end

-- Demands exactly these events since the last look, and keeps them in tour.events.
-- `topics` has their topics without the first word, with blanks between them.
function tour.published(topics)
  local code, answer = services.refusal("cluster.watch", {pattern = ">", after = position})
  assert(code == nil or code == "timeout", code)
  tour.events = code and {} or answer.events
  tour.like(table.concat(tour.list(#tour.events, function(i)
    tour.like(tour.events[i], {id = position + i, packed = ""})
    return tour.events[i].topic:match("%.(.*)")
  end), " "), topics or "", "events")
  position = position + #tour.events
end

-- Demands that the next events come after `time`, and no earlier.
function tour.after(time, topics)
  sleep(duration(time) - MARGIN)
  tour.published()
  sleep(MARGIN + duration("1 ms") + duration(time) // 500) -- Steady time runs a little slow.
  tour.published(topics)
end

-- Returns a function that calls an operation of `service`, and judges its answer and its events.
-- If `expected` is a string, the call must be refused with this "code" or "code: text".
function tour.caller(service, options)
  return function(operation, request, expected, topics)
    local code, answer = services.refusal(service .. "." .. operation, request, options)
    local refusal = code and (code == expected and code or code .. ": " .. answer)
    tour.like(refusal or answer, expected or {}, operation)
    tour.published(topics)
    return answer
  end
end

-- Begins a call that has to wait. Returns a function that demands that the call has ended as `expected`.
function tour.waits(operation, request)
  local task = spawn(services.refusal, operation, request, {wait = "1 h"})
  assert(not pcall(await, task, "1 ms"), operation .. " does not wait")
  return function(expected)
    local code, answer = await(task, "1 ms")
    return tour.like(code or answer, expected, operation)
  end
end

function tour.rows(name)
  for _, one in ipairs(services.cluster.status().tables) do
    if one.name == name then return one.rows end
  end
end

-- A restart from a snapshot must change nothing that clients can read.
function tour.restart()
  local before = services.cluster.status()
  fault{kind = "crash", nodes = "n1"}:heal()
  tour.published()
  tour.like(services.cluster.status(), {digest = before.digest, tables = before.tables})
end

function tour.finish()
  tour.restart()
  count("finished")
end

return tour
