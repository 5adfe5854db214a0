-- SPDX-License-Identifier: Apache-2.0
local phoenix = require "phoenix"
local api = phoenix.setup(2)

local created = api.create{
  name = "integration-test-exp",
  baseline = "process-baseline-v1", candidate = "process-aggregated-v1",
  nodes = {"node1", "node2"}, duration = phoenix.time("5 min"), candidate_share = 50,
  criteria = {cardinality_reduction = 30, latency_increase = 10, critical_coverage = 95}}
local id, it = created.id, {id = created.id}
assert(created.state == "pending")
api.wait_for(id, "initializing", "30 s")

local deployments = eventually("30 s", function()
  local both = api.deployments(it).deployments
  return both[1].config and both[2].config and both
end, "100 ms")
assert(#deployments == 2)
assert(deployments[1].pipeline == created.baseline and deployments[1].share == 50)
assert(deployments[2].pipeline == created.candidate and deployments[2].share == 50)

api.wait_for(id, "running", "1 min")
assert(phoenix.refusal(api.start, it) == "409 illegal_transition")
assert(phoenix.refusal(api.promote, it) == "409 illegal_transition")

-- Each of the two hosts has 100 processes and 1,000 metrics a second.
phoenix.sleep("2 min")
local metrics = api.metrics(it)
local baseline, candidate = metrics.baseline, metrics.candidate
assert(baseline.series > 0 and candidate.series > 0)
assert(baseline.processes == 200 and candidate.processes == 200)
assert(baseline.throughput == 1000 and candidate.throughput == 1000)

api.wait_for(id, "analyzing", "6 min")
local experiment = api.wait_for(id, "completed", "2 min")
assert(phoenix.states(experiment) == "pending initializing running analyzing completed")
assert(phoenix.refusal(api.stop, it) == "409 illegal_transition")
metric("running_ns", experiment.conditions[4].time - experiment.conditions[3].time)

local results = experiment.results
local reduction = 100 * (1 - candidate.series / baseline.series)
assert(math.abs(results.cardinality_reduction - reduction) < 0.01)
assert(reduction >= 30 and reduction <= 50)
assert(results.comparisons[2].metric == "latency_p95" and results.comparisons[2].improvement >= -10)
assert(baseline.critical > 0 and results.critical_coverage >= 95)
assert(results.recommendation == "promote" and experiment.promoted)
metric("reduction_percent", results.cardinality_reduction)

assert(#api.deployments(it).deployments == 0)
api.remove(it)
assert(phoenix.refusal(api.get, it) == "404 not_found")
count("finished")
