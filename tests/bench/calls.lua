-- SPDX-License-Identifier: Apache-2.0
-- 16 tasks write 64 bytes under 1,000 keys: to raft-kv, or with a command of
-- the platform's registry, which also publishes an event and counts it.
local kv, services = require "kv", require "services"

local padding = ("x"):rep(57)
local left = config.writes

local function write(key, value)
  if config.declared then
    services.registry.register{name = key, pid = key, metadata = {value = value}}
  else
    kv.put(key, value)
  end
end

for _ = 1, 16 do
  spawn(function()
    while left > 0 do
      left = left - 1
      write("k" .. math.random(0, 999), left .. padding)
    end
  end)
end
