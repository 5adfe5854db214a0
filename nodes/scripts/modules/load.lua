-- SPDX-License-Identifier: Apache-2.0
-- load{}: users that run a mix of operations, in phases.
--
-- In an open loop, a user takes the next planned start and waits for it. If all
-- users are busy, that time has passed, and the delay counts as latency.
local core = require "seedbed.core"

local USERS_MAX = 20000
local TIME = 127 -- SCRIPT_OPERATION_TIME
local BEGUN = 126 -- SCRIPT_OPERATION_BEGUN
local OUTCOMES = {ok = 1, failed = 2, timeout = 3} -- ClientOutcome
local NEVER = 1 << 62
local LAST_TURN = 100000 -- ns before the end of the run; see drive()
local SECONDS = {s = 1, min = 60, h = 3600}

local last_key = 0 -- each user of each load has a key of its own

local function expect(good, key, value, what)
  if not good then
    core.refuse(("load: %s: found %s, expected %s"):format(key, tostring(value), what))
  end
end

local function check_keys(keys, known)
  expect(type(keys) == "table", "phases", keys, "a list of tables")
  for key in pairs(keys) do
    expect((" " .. known .. " "):find(" " .. tostring(key) .. " ", 1, true),
           "a key", key, "one of " .. known:gsub(" ", ", "))
  end
end

-- Returns operations per nanosecond.
local function read_rate(rate)
  local number, unit = tostring(rate):match("^([%d.]+) ?/ ?(%a+)$")
  number = tonumber(number)
  expect(number and SECONDS[unit] and number <= 1e8 * SECONDS[unit], "rate", rate,
         'a rate such as "500/s"')
  return number / SECONDS[unit] / 1e9
end

-- Returns a list of {work, the sum of the weights up to it, its metrics' name}.
local function read_mix(mix, prefix)
  local operations, sum = {}, 0
  expect(type(mix) == "table", "mix", mix, "a table of operations")
  for name, entry in pairs(mix) do
    local weight, work = 1, entry
    if type(entry) == "table" then
      weight, work = entry[1], entry[2]
    end
    expect(type(name) == "string" and (prefix .. name):find("^%l[%l%d_]*$"), "mix",
           name, "names of a-z, 0-9 and _")
    expect(type(work) == "function" and type(weight) == "number" and weight >= 0,
           name, entry, "a function or {weight, function}")
    sum = sum + weight
    operations[#operations + 1] = {work, sum, prefix .. name}
  end
  expect(sum > 0, "mix", "no operation", "one with a weight above 0")
  return operations
end

-- A phase without a key of its own has that of `keys`.
local function read_phases(keys, prefix)
  local phases, before = {}, {users = 0, stop = core.now()}
  for i, own in ipairs(keys.phases or {{}}) do
    check_keys(own, "duration users rate even think ramp mix")
    local function get(key) return own[key] == nil and keys[key] or own[key] end
    local users, length = get "users" or 1, get "duration"
    expect(math.type(users) == "integer" and users >= 0 and users <= USERS_MAX,
           "users", users, "0 to " .. USERS_MAX)
    expect(length or not keys.phases, "duration", length, "one for each phase")
    expect(not (get "rate" and get "think"), "think", get "think",
           "either a rate or a think time")
    phases[i] = {
      start = before.stop, next = before.stop,
      stop = length and before.stop + core.time_setting("load: duration", length) or NEVER,
      ramp = core.time_setting("load: ramp", get "ramp" or 0), think = get "think",
      users = users, first_users = before.users,
      rate = get "rate" and read_rate(get "rate"), first_rate = before.rate or 0,
      even = get "even", kept = get "even", mix = read_mix(get "mix", prefix)}
    expect(not get "even" or (phases[i].rate or 0) > 0 and phases[i].ramp == 0, "even",
           get "even", "a rate above 0 and no ramp with it")
    before = phases[i]
  end
  expect(#phases > 0, "phases", "none", "at least one")
  return phases
end

-- Returns the next planned start of an open loop, or nil if the phase has no
-- more before `stop`. Starts are even, or a Poisson process. During a ramp, they are
-- drawn at the highest rate and thinned out (Lewis and Shedler, 1979).
local function next_start(phase, stop)
  while phase.next < stop do
    local at, kept = phase.next, phase.kept
    local ramps = at < phase.start + phase.ramp
    local most = ramps and math.max(phase.rate, phase.first_rate) or phase.rate
    local gap = most > 0 and (phase.even and 1 or -math.log(1 - math.random())) / most or NEVER
    local limit = math.min(ramps and phase.start + phase.ramp or NEVER, phase.stop)
    phase.next = at + math.floor(math.min(gap + 0.5, limit - at))
    phase.kept = phase.next < limit and (not ramps or math.random() * most <
      phase.first_rate + (phase.rate - phase.first_rate) *
        (phase.next - phase.start) / phase.ramp)
    if kept then
      return at
    end
  end
end

-- Returns when user number `user` joins and leaves the phase.
local function presence(phase, user)
  local first, last = phase.first_users, phase.users
  if user > math.max(first, last) then
    return phase.stop, phase.stop
  elseif user <= math.min(first, last) then
    return phase.start, phase.stop
  end
  local share = (first < last and user - 1 - first or first - user + 1) /
                  math.abs(last - first)
  local turn = math.min(phase.start + math.floor(share * phase.ramp), phase.stop)
  if first < last then
    return turn, phase.stop
  end
  return phase.start, turn
end

local function draw(mix)
  local point = math.random() * mix[#mix][2]
  for _, operation in ipairs(mix) do
    if point < operation[2] then
      return operation
    end
  end
end

-- Without an outcome, only the time counts. Without a user, it has not begun.
local function record(run, name, outcome, planned, user)
  if outcome then
    run.totals[outcome] = run.totals[outcome] + 1
    core.probe("script", name .. "_" .. outcome, 1, core.METRIC_ADD)
  end
  core.probe("script", name, core.now() - planned, TIME, user and run.key + user or 0,
             OUTCOMES[outcome] or 0)
  run.busy[user or 0] = nil
end

-- Only the errors of calls are outcomes. Any other one is a mistake, or a
-- failed assertion, and is raised again.
local function outcome_of(ok, result, reason)
  if ok and result == nil and type(reason) == "string" then
    return reason == "timeout" and "timeout" or "failed"
  elseif ok then
    return (result == false or result ~= true and core.refused[coroutine.running()]) and "failed" or "ok"
  elseif result:find(": timeout: ", 1, true) or result:find(": timeout$") then
    return "timeout"
  elseif result:find("): failed: ", 1, true) or
    result:find(": failed: no connection to ", 1, true) then
    return "failed"
  end
  error(result, 0)
end

local function wait_until(time)
  if time > core.now() then
    core.wait(time - core.now())
  end
end

local function perform(run, phase, user, planned)
  local operation = draw(phase.mix)
  run.busy[user], run.since[user] = operation[3], planned
  -- The run keeps the open operations, because a kill would lose them here.
  core.probe("script", operation[3], core.now() - planned, BEGUN, run.key + user,
             run.grace, phase.rate and run.free == 0 and #run.prefix or 0)
  core.refused[coroutine.running()] = false
  local outcome = outcome_of(xpcall(operation[1], core.describe, user))
  core.refused[coroutine.running()] = nil
  record(run, operation[3], outcome, planned, user)
end

local function act(run, user)
  for _, phase in ipairs(run.phases) do
    local from, to = presence(phase, user)
    if from < to then
      wait_until(from)
    end
    while from < to do
      local planned = phase.rate and next_start(phase, to) or
                        not phase.rate and core.now() < to and core.now()
      if not planned then
        break
      end
      run.free = run.free + 1
      wait_until(planned)
      run.free = run.free - 1
      perform(run, phase, user, planned)
      if not phase.rate then
        local think = core.time_setting("load: think", phase.think or 0)
        expect(phase.think or core.now() > planned, "mix",
               "an operation that takes no time", "a rate or a think time for it")
        wait_until(math.min(core.now() + think, to))
      end
    end
  end
end

-- Operations that have not ended, or not begun, count as time-outs if they were
-- planned before `overdue`. The time that they have waited is a lower bound of
-- their latency.
local function give_up(run, overdue)
  local at = core.now()
  for user, name in pairs(run.busy) do
    record(run, name, run.since[user] < overdue and "timeout", run.since[user], user)
  end
  for _, phase in ipairs(run.phases) do
    local given_up = 0
    while phase.rate do
      local planned = next_start(phase, math.min(phase.stop, at))
      if not planned or planned > at then
        break
      end
      record(run, draw(phase.mix)[3], planned < overdue and "timeout", planned)
      given_up = given_up + 1
      if given_up % 5000 == 0 then
        core.wait(1000) -- a step has room for a limited number of facts
      end
    end
  end
end

local function cancel_users(run)
  for _, task in ipairs(run.tasks) do
    cancel(task)
  end
end

-- The operations of a cancelled load count with the time that they have waited.
local function close(run)
  cancel_users(run)
  for user, name in pairs(run.busy) do
    record(run, name, nil, run.since[user], user)
  end
end

local function drive(run, grace)
  local _ <close> = setmetatable(run, {__close = close})
  local stop, users = run.phases[#run.phases].stop, 0
  for _, phase in ipairs(run.phases) do
    users = math.max(users, phase.users)
    for _, operation in ipairs(phase.mix) do
      for outcome in pairs(run.totals) do
        count(operation[3] .. "_" .. outcome, 0)
      end
    end
  end
  for user = 1, users do
    run.tasks[user] = spawn(act, run, user)
  end
  local last_turn = core.duration(core.host.run_end or NEVER) - LAST_TURN
  local deadline = math.min(stop + grace, last_turn)
  wait_until(math.min(stop, deadline))
  for _, task in ipairs(run.tasks) do
    pcall(await, task, math.max(deadline - core.now(), 0))
  end
  cancel_users(run)
  if core.now() < last_turn then
    give_up(run, NEVER)
  else
    -- The run ends first. Its metrics must not hide the operations that hang.
    give_up(run, core.now() - grace)
    core.wait()
  end
  return run.totals
end

return function(keys)
  check_keys(keys, "duration users rate even think ramp mix phases name grace")
  local prefix = tostring(keys.name or "load") .. "_"
  local run = {phases = read_phases(keys, prefix), prefix = prefix, key = last_key,
               tasks = {}, busy = {}, since = {}, free = 0,
               totals = {ok = 0, failed = 0, timeout = 0}}
  local grace = core.time_setting("load: grace", keys.grace or core.host.timeout or "1 s")
  run.grace, last_key = grace, last_key + USERS_MAX
  if run.phases[1].stop == NEVER then
    return background(drive, run, grace)
  end
  return drive(run, grace)
end
