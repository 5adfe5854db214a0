-- SPDX-License-Identifier: Apache-2.0
local app = require "app"
local services = require "services"
local events, telemetry = services.events, services.telemetry

app.connected()
local began = now()

-- The node and its three services are available.
assert(services.cluster.status().mode == "normal")
assert(#services.config.list().entries == 0)
assert(events.stats().stored == 0)
assert(#telemetry.metrics().series == 0)

services.config.define{path = "dev.debug_mode", value = false}
assert(services.config.list().entries[1].path == "dev.debug_mode")
assert(services.config.get{path = "dev.debug_mode"}.value == false)

local correlation = app.new_id()
local id = app.store{type = "dev_workflow", correlation_id = correlation, data = {
  action = "code_change", file = "lib/my_app/user.ex", lines_changed = 25}}
local event = events.get{id = id}
assert(event.type == "dev_workflow" and event.correlation_id == correlation)
assert(event.data.action == "code_change" and event.data.file == "lib/my_app/user.ex")
assert(event.data.lines_changed == 25)

-- Telemetry neither delays its caller nor fails, whatever it is given.
local function record(sample)
  local before = now()
  services.cast("telemetry.record", {samples = {sample}})
  assert(now() == before)
end

local function measure(name, work)
  local before = now()
  local result = work()
  record{name = name, kind = "HISTOGRAM", value = now() - before}
  return result
end

record{name = "dev.compilation", labels = {success = "true"}}
record{name = "not a name"}
local suite = measure("dev.test_suite", function()
  sleep("100 ms")
  return {tests = 45, failures = 0}
end)
assert(suite.tests == 45 and suite.failures == 0)

for i = 1, 50 do
  app.store{type = "file_change", data = {file = ("lib/module_%d.ex"):format(i), save = i}}
  record{name = "dev.file_saves"}
end

local newest = events.query{type = "file_change", limit = 10}.events
assert(#newest == 10 and newest[1].data.save == 50 and newest[10].data.save == 41)
app.expect_totals{["dev.compilation"] = 1, ["dev.file_saves"] = 50, ["telemetry.dropped"] = 1,
                  ["dev.test_suite"] = duration("100 ms")}
metric("file_changes", events.count{type = "file_change"}.count)
metric("workflow_ns", now() - began)
