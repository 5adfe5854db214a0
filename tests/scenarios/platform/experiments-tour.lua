-- SPDX-License-Identifier: Apache-2.0
local services = require "services"
local tour = require "tour"
local call, like, absent, experiments = tour.caller("experiments"), tour.like, tour.absent, services.experiments
local own, foreign = tour.caller("experiments", {tenant = "t"}), tour.caller("experiments", {tenant = "u"})
local CREATED, HOST = "created updated", {"a"}

call("create", {name = "x"}, "invalid: it needs 1 to 1,000 nodes, or collectors in the registry")
for _, wrong in ipairs{{name = ""}, {name = ("x"):rep(999), baseline = "b", candidate = "c"}, {nodes = {"a", "a"}},
                       {duration = tour.YEAR + 1}, {candidate_share = 100}, {criteria = {latency_increase = -1}},
                       {criteria = {critical_coverage = 101}}, {criteria = {cardinality_reduction = 101}}} do
  wrong.name, wrong.nodes = wrong.name or "x", wrong.nodes or HOST
  call("create", wrong, "invalid")
end
call("create", {name = "x", nodes = HOST, filter = {("x"):rep(65536)}}, "too_large")
for _, name in ipairs{"a", "b"} do
  services.registry.register{namespace = "collectors", name = name, pid = "p", lease = "1 h"}
end
tour.skip_events()
call("create", {name = "x", hold = true}, {
  id = 1, nodes = {"a", "b"}, duration = duration("5 min"), candidate_share = 50, conditions = {{state = "pending"}},
  criteria = {cardinality_reduction = 30, latency_increase = 10, critical_coverage = 95}}, CREATED)
call("update", {id = 1, filter = {"f"}}, {filter = {"f"}}, "updated")
call("update", {id = 1, filter = {("x"):rep(65536)}}, "too_large")

-- A tenant's experiment goes through all states.
local two, work = {id = 2}, tour.waits("experiments.work", {})
own("create", {name = "y", nodes = {"a", "b"}, baseline = "old", candidate = "new", candidate_share = 20,
               filter = {"f"}, duration = "500 ms"}, {id = 2, tenant = "t"}, CREATED)
foreign("get", two, "forbidden")
own("work", {}, "forbidden")
own("list", {}, {experiments = {two}})
call("list", {}, {experiments = {{id = 1}, two}})
call("list", {id = 1}, {experiments = {two}})
for _, name in ipairs{"promote", "remove"} do own(name, two, "illegal_transition") end
tour.after("200 ms", "updated")
like(tour.events, {{tenant = "t", data = {state = "initializing"}}})
own("start", two, "illegal_transition")
own("deployments", two, work{deployments = {
  {variant = "baseline", pipeline = "old", share = 80, filter = {}, wanted = 1, outdated = true, nodes = {"a", "b"}},
  {variant = "candidate", pipeline = "new", share = 20, filter = {"f"}}}})

local function report(variant, node, size, ...)
  call("report", {experiment = 2, variant = variant, node = node, generation = 1, series = size, latency_p95 = size,
                  cpu = size, memory = size, error_rate = size, throughput = size, processes = 5, critical = 3,
                  critical_kept = 2}, ...)
end
call("assignments", {node = "a"}, {deployments = {}})
report("baseline", "a", 1, "not_found")
call("configure", {experiment = 2, wanted = 1}, "invalid")
call("configure", {experiment = 2, wanted = 2, config = 1}, "conflict")
call("configure", {experiment = 2, wanted = 1, config = 1})
call("configure", {experiment = 2, wanted = 1, config = 1}, "conflict")
call("configure", {experiment = 2, variant = "candidate", wanted = 1, config = 2})
call("assignments", {node = "b"},
     {deployments = {{config = 1, generation = 1, outdated = false, nodes = {}}, {config = 2}}})
report("baseline", "c", 1, "not_found")
for _, size in ipairs{-1, 1e-16, 2e15} do report("baseline", "a", size, "invalid") end
call("report", {experiment = 2, node = "a", critical_kept = 1}, "invalid")
local running = tour.waits("experiments.wait_for", {id = 2, state = "running"})
for _, size in ipairs{1e-15, 1e15, 3} do report("baseline", "a", size, {}, "metrics.updated") end
like(tour.events[1].tenant, "t")
report("baseline", "b", 2, {}, "metrics.updated")
report("candidate", "a", 1, {}, "metrics.updated")
report("candidate", "b", 0, {}, "metrics.updated updated started")
running{state = "running"}
own("metrics", two, {reports = tour.length(4), candidate = {variant = "candidate", series = 1}, baseline = {
  series = 5, latency_p95 = 3, cpu = 5, memory = 5, error_rate = 3, throughput = 5, processes = 10, critical = 6,
  critical_kept = 4}})
own("update", {id = 2, filter = {"g", "h"}}, {filter = {"g", "h"}}, "updated")
call("work", {}, {deployments = {{filter = {"g", "h"}, wanted = 2, generation = 1, config = absent}}})
report("baseline", "a", 1, {}, "metrics.updated")
report("candidate", "a", 1, {}, "metrics.updated") -- It is from before the update, and does not count.

-- Others wait for room, and count for the quota.
call("start", {id = 1}, {state = "pending", hold = false, deadline = 0})
own("create", {name = "z", nodes = {"a", "b"}}, "quota")
own("create", {name = "z", nodes = HOST}, {id = 3}, CREATED)
tour.after("500 ms", "updated")
for _, name in ipairs{"stop", "update"} do own(name, two, "illegal_transition") end
tour.after("200 ms", "updated completed updated")
own("get", two, {state = "completed", promoted = false, deadline = 0, conditions = tour.length(5), results = {
  recommendation = "continue", risk = "unknown", confidence = absent,
  reason = "the candidate on a has 0 of at least 5 reports"}})
own("wait_for", {id = 2, state = "pending"}, two)
own("wait_for", {id = 2, state = "failed"}, "ended: analyzed")
own("promote", two, {promoted = true}, "updated")
own("create", {name = ("x"):rep(998), baseline = "b", candidate = "c", nodes = HOST, hold = true, duration = tour.YEAR,
               criteria = {latency_increase = 0, critical_coverage = 100}}, {criteria = {latency_increase = 0}},
               CREATED)
own("create", {name = "z", nodes = HOST}, "quota")
call("remove", two, {}, "removed")
like(tour.events[1].tenant, "t")
own("get", two, "not_found")
tour.after("1 s", "updated failed updated")
call("configure", {experiment = 3, wanted = 1, error = "broken"}, {}, "updated failed")
call("wait_for", {id = 3, state = "running"}, "ended: broken")
own("start", {id = 4}, {state = "initializing"}, "updated")
own("stop", {id = 4}, {state = "cancelled"}, "updated")
for _, name in ipairs{"reports", "statistics", "deployments"} do like(tour.rows("experiments." .. name), 0) end

-- The analysis. The baseline reports 100 for each metric. So does the candidate, but 50 series, unless its
-- host has another value. A value {mean, step} alternates around its mean.
local function analyze(hosts, expected, share, criteria)
  local names = tour.list(#hosts, function(i) return "h" .. i end)
  local id = experiments.create{name = "x", nodes = names, duration = "100 ms", candidate_share = share,
                                criteria = criteria}.id
  for _, one in ipairs(experiments.work({}, {wait = "1 s"}).deployments) do
    experiments.configure{experiment = id, variant = one.variant, wanted = 1, config = 1}
    for i, host in ipairs(hosts) do
      local values = one.variant == "candidate" and host or host.baseline or {series = 100}
      for turn = 1, values.reports or (#hosts == 1 and 30 or 16) do
        local request = {experiment = id, variant = one.variant, node = names[i], generation = 1, critical = 100}
        for _, name in ipairs{"series", "latency_p95", "cpu", "memory", "error_rate", "throughput", "critical_kept"} do
          local value = values[name] or name == "series" and 50 or 100
          request[name] = type(value) == "table" and value[1] + value[2] * (turn % 2 * 2 - 1) or value
        end
        services.cast("experiments.report", request)
      end
    end
  end
  sleep("400 ms")
  like(experiments.get{id = id},
       {results = expected, state = expected.recommendation == "reject" and "failed" or "completed",
        promoted = expected.recommendation == "promote" and expected.confidence == 0.95})
end

-- Of 30 values {mean, ROOT}, the standard error is 1. Tables of Student's t have these quantiles for 29 degrees of
-- freedom: 1.69913 (one-sided 5 %), and 2.0452, 2.7564, 3.6594 (two-sided 5, 1, 0.1 %). For 58, the first is 1.67155.
local ROOT = math.sqrt(29)
local function about(value) return tour.between(value - 2e-5, value + 2e-5) end
analyze({{series = {50, ROOT}, latency_p95 = {102.04, ROOT}, cpu = {102.05, ROOT}, memory = {97.24, ROOT},
          error_rate = {96.35, ROOT}, throughput = {103.67, ROOT}, critical_kept = 95}},
        {recommendation = "promote", confidence = 0.95, risk = "low", reason = "", cardinality_reduction = 50.0,
         cpu_overhead = 2.05, memory_overhead = -2.76, critical_coverage = 95.0, comparisons = {
           {metric = "series", baseline = 100.0, candidate = 50.0, t = 50.0, at_least = about(50 - 1.69913), node = ""},
           {t = -2.04, confidence = 0.5}, {confidence = 0.75}, {confidence = 0.85}, {confidence = 0.85},
           {improvement = 3.67, confidence = 0.95}}})
analyze({{series = {70, ROOT}, latency_p95 = 110, cpu = 25, throughput = 25, error_rate = 0,
          baseline = {series = {100.5, ROOT}, error_rate = 0}}},
        {recommendation = "continue", reason = "cardinality_reduction varies too much", risk = "medium",
         confidence = 0.5,
         comparisons = {{at_least = about((30.5 - 1.67155 * math.sqrt(2)) / 1.005)}, {t = 0, confidence = 0.95},
                        {improvement = 0, confidence = 0.5, baseline = 62.5}, {}, {improvement = 0},
                        {improvement = 0}}}, 20)
analyze({{series = 60}, {series = 80, critical_kept = 96}},
        {recommendation = "promote", confidence = 0.95, critical_coverage = 96.0,
         comparisons = {{baseline = 100.0, candidate = 70.0, node = ""}, {}, {}, {}, {}, {}}})
analyze({{series = 71}}, {recommendation = "neutral", confidence = 0.5, critical_coverage = 100.0})
analyze({{cpu = {105.5, 2.5 * ROOT}, memory = {105.2, 2.3 * ROOT}, error_rate = 99}},
        {recommendation = "reject", reason = "cpu is beyond its limit on h1", confidence = 0.75, risk = "medium"})
analyze({{cpu = {110, 17}, error_rate = 0.5, baseline = {series = 100, error_rate = 0}},
         {cpu = {110, 17}, error_rate = 120}},
        {recommendation = "reject", reason = "error_rate is beyond its limit on h1", risk = "high", comparisons = {
           {}, {}, {node = "", confidence = 0.85}, {}, {improvement = -100.0}, {}}})
analyze({{memory = {105.5, 4}}, {memory = {106, 4}}, {memory = 80}},
        {recommendation = "continue", reason = "memory varies too much on h2 to show that it is within its limit"})
analyze({{critical_kept = 99}, {critical_kept = 89}},
        {recommendation = "reject", reason = "critical_coverage is beyond its limit on h2", confidence = 0.95,
         risk = "high"})
analyze({{series = 95}}, {recommendation = "neutral"}, 50, {cardinality_reduction = 0})
analyze({{series = 94.5}}, {recommendation = "promote", confidence = 0.95}, 50, {cardinality_reduction = 0})
analyze({{series = {97, ROOT}, memory = {91, 3 * ROOT}}}, {recommendation = "promote", confidence = 0.85}, 50,
        {cardinality_reduction = 0})
analyze({{reports = 29}}, {recommendation = "continue", reason = "a variant has fewer than 30 reports"})
analyze({{reports = 21}, {reports = 10}}, {reason = "the candidate on h2 has 10 of at least 11 reports"})
tour.skip_events()
tour.finish()
