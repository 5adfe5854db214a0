-- SPDX-License-Identifier: Apache-2.0
-- The generator of configurations: turns the name of a pipeline into what a
-- collector has to do. It keeps no state, so it may fail at any time.
local services = require "services"
local experiments = services.experiments

local CLASSIFY = {type = "classify", default = "low", rules = {
  {priority = "critical", patterns = {"critical_*"}},
  {priority = "high", patterns = {"nginx*", "java*", "postgres*"}},
  {priority = "medium", patterns = {"python*", "worker*", "cron*"}}}}

local AGGREGATE = {type = "aggregate", priority = "low", default = "other", rules = {
  {category = "browsers", patterns = {"chrome*", "firefox*"}},
  {category = "dev_tools", patterns = {"code*", "git*"}},
  {category = "communication", patterns = {"slack*", "zoom*"}},
  {category = "monitoring", patterns = {"top*", "*_exporter"}},
  {category = "utilities", patterns = {"bash*", "ssh*"}}}}

local PIPELINES = {
  ["process-baseline-v1"] = {},
  ["process-aggregated-v1"] = {CLASSIFY, AGGREGATE}}

local function generate(deployment)
  local processors = {
    {type = "memory_limiter", limit_percentage = 80, spike_limit_percentage = 20},
    {type = "cumulativetodelta"},
    {type = "resourcedetection"},
    {type = "resource", attributes = {["phoenix.experiment.id"] = deployment.experiment,
                                      ["phoenix.variant"] = deployment.variant}}}
  if #deployment.filter > 0 then
    table.insert(processors, {type = "filter", include_patterns = deployment.filter})
  end
  for _, processor in ipairs(PIPELINES[deployment.pipeline]) do
    table.insert(processors, processor)
  end
  table.insert(processors, {type = "batch", send_batch_size = 1000, timeout = "10 s"})
  return {receivers = {hostmetrics = {collection_interval = "10 s"}},
          processors = processors,
          exporters = {otlphttp = {}, prometheus = {endpoint = ":8888"}}}
end

while true do
  pcall(services.registry.register,
        {name = "generator", pid = "generator", lease = duration("5 s")})
  local found, work = pcall(experiments.work, {}, {wait = "2 s"})
  for _, deployment in ipairs(found and work.deployments or {}) do
    if PIPELINES[deployment.pipeline] then
      deployment.config = generate(deployment)
    else
      deployment.error = "there is no pipeline " .. deployment.pipeline
    end
    pcall(experiments.configure, deployment) -- if it fails, `work` has it again
  end
  if not found then sleep("100 ms") end
end
