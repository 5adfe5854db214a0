-- SPDX-License-Identifier: Apache-2.0
local services = require "services"
local registry = services.registry

local process = {name = "test_distributed_process", pid = "n1/42"}
registry.register(process, {node = 1})

for node = 2, 3 do
  assert(registry.lookup({name = process.name}, {node = node}).pid == process.pid)
  count("lookups")
end

registry.leave({pid = process.pid}, {node = 1})
for node = 2, 3 do
  assert(services.refusal(registry.lookup, process, {node = node}) == "not_found")
end
