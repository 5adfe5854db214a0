-- SPDX-License-Identifier: Apache-2.0
local app = require "app"
local events = require("services").events

local API_NODES, WORKER_NODE, ANALYTICS_NODE, MS = {2, 3}, 4, 5, duration("1 ms")
local ACTIONS = { -- with their shortest and longest times, in milliseconds
  {"login", 51, 150}, {"dashboard_view", 101, 300}, {"profile_update", 201, 500},
  {"data_query", 301, 800}, {"report_generation", 501, 1500}, {"settings_change", 101, 250},
  {"logout", 26, 75}}
local JOBS = {
  {"email_delivery", 501, 1500}, {"report_generation", 2001, 7000}, {"data_cleanup", 1001, 4000},
  {"analytics_aggregation", 1001, 3000}, {"backup_creation", 5001, 15000}}

local function user_action(number, user)
  local action, time = app.work(ACTIONS[number])
  app.counter("api.requests", {action = action, bucket = time < 100 and "fast" or
    time < 500 and "medium" or time < 1000 and "slow" or "very_slow"})
  if not app.emit("user_action", {user_id = user, action = action, ms = time}, 1000 * MS) then
    return "api_error"
  end
  return math.random(2000) > 1 and "ok" or "error"
end

local function run_job()
  local job, time = app.work(choose(JOBS))
  app.emit("background_job_completed", {job_type = job, ms = time})
  app.counter("background_jobs.completed", {job_type = job})
  return true
end

local function analytics(time)
  local analysed = 0
  app.repeat_for(time, function()
    local found = #events.query({within = duration("60 s"), limit = 100}, {limit = time}).events
    assert(found == 100 or now() < duration("5 s"), "the other nodes' events are missing")
    local batch = math.min(found, 50)
    sleep(batch * 100 * MS)
    if batch > 0 then app.counter("analytics.events_processed", {}, batch) end
    analysed = analysed + batch
    sleep("5 s")
  end)
  return analysed
end

app.serve{user_action = user_action, analytics = analytics, jobs = function(time)
  return app.parallel(2, function() return app.repeat_for(time, run_job) end)
end}
if me.index ~= 1 then return end

-- The first node is the load balancer.
local PATIENCE, INTERVAL = 3000 * MS, 500 * MS
local outcomes = {ok = 0, error = 0, api_error = 0, node_down = 0}
local requests, prevented = 0, 0
local function traffic(users, time)
  app.parallel(users * (config.users_percent or 100) // 100, function(user)
    local due = now()
    app.repeat_for(time, function()
      local answered, outcome = pcall(app.call, choose(API_NODES), PATIENCE, "user_action",
                                      math.random(#ACTIONS), user)
      if not answered or now() - due > PATIENCE then outcome = "node_down" end
      if outcome == "node_down" or outcome == "api_error" then
        prevented = prevented + app.prevented(now() - due, INTERVAL)
      end
      requests, outcomes[outcome] = requests + 1, outcomes[outcome] + 1
      due = now() + math.random(51, 150) * MS
      sleep(due - now())
    end)
  end)
end

assert(app.connected() >= 4)
local steady = spawn(traffic, 200, "300 s")
local worker = spawn(app.call, WORKER_NODE, "350 s", "jobs", "300 s")
local analyst = spawn(app.call, ANALYTICS_NODE, "350 s", "analytics", "300 s")
sleep("30 s")
local burst = spawn(traffic, 2000, "60 s")
sleep("60 s")
local peak = spawn(traffic, 1000, "180 s")

await(burst, "70 s")
await(peak, "190 s")
await(steady, "350 s")
local jobs, analysed = await(worker), await(analyst)

-- The services have counted what the applications have done.
app.expect_totals{["api.requests"] = requests, ["background_jobs.completed"] = jobs,
                  ["analytics.events_processed"] = analysed, ["events.stored"] = requests + jobs}
for _, bucket in ipairs{"fast", "medium", "slow", "very_slow"} do
  assert(app.total("api.requests", {bucket = bucket}) > requests // 20, bucket)
end
local oldest = events.query{oldest_first = true, limit = 1}.events[1]
local age = events.query{limit = 1}.events[1].created_at - oldest.created_at
assert(age > duration("30 s") and age <= duration("61 s"), "events are kept for a minute")

metric("jobs", jobs)
metric("events_analysed", analysed)
for outcome, number in pairs(outcomes) do metric("requests_" .. outcome, number) end
metric("errors_per_million", math.floor(1e6 * (1 - outcomes.ok / (requests + prevented)) + 0.5))
metric("requests", requests)
