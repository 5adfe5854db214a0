-- SPDX-License-Identifier: Apache-2.0
local phoenix = require "phoenix"
local api = phoenix.setup(5)

local began = now()
local experiments = phoenix.in_parallel(5, function(i)
  local experiment = api.create{
    name = "concurrent-exp-" .. i, nodes = {"node" .. i},
    baseline = "process-baseline-v1", candidate = "process-aggregated-v1"}
  return api.wait_for(experiment.id, "running", "2 min")
end)
metric("all_running_ns", now() - began)

-- Each has the reports of its own node, one for each variant, and no others.
phoenix.sleep("30 s")
for i, experiment in ipairs(experiments) do
  local metrics = api.metrics{id = experiment.id}
  assert(api.get{id = experiment.id}.state == "running")
  assert(#metrics.reports == 2 and metrics.baseline.processes == 100)
  for _, report in ipairs(metrics.reports) do
    assert(report.node == "node" .. i and report.experiment == experiment.id)
  end
end

-- The end of one leaves the others alone.
for i, experiment in ipairs(experiments) do
  assert(api.get{id = experiment.id}.state == "running")
  assert(#api.deployments{id = experiment.id}.deployments == 2, i)
  assert(api.stop{id = experiment.id}.state == "cancelled")
end
count("finished")
