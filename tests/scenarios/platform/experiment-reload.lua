-- SPDX-License-Identifier: Apache-2.0
local phoenix = require "phoenix"
local api = phoenix.setup(2)

local it = {id = api.create{name = "hot-reload"}.id}
local started = api.wait_for(it.id, "running", "1 min")
phoenix.sleep("1 min")
local before = api.metrics(it)

api.update{id = it.id, filter = {"critical_*"}}
local began = now()
local after = eventually("30 s", function()
  local metrics = api.metrics(it)
  -- Only the critical processes are left, each with ten series.
  return metrics.candidate.series == 10 * metrics.candidate.critical and metrics
end, "500 ms")
metric("reloaded_ns", now() - began)
assert(after.candidate.series > 0 and after.candidate.series < before.candidate.series)
assert(after.candidate.critical_kept == before.candidate.critical)

-- The experiment and its baseline go on undisturbed.
phoenix.sleep("30 s")
local experiment, later = api.get(it), api.metrics(it)
assert(phoenix.states(experiment) == "pending initializing running")
assert(experiment.deadline == started.deadline)
assert(later.candidate.series == after.candidate.series)
assert(later.baseline.series == before.baseline.series)
assert(#later.reports == 4)
for _, report in ipairs(later.reports) do
  assert(report.generation == (report.variant == "candidate" and 2 or 1))
end
count("finished")
