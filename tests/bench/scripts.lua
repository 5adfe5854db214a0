-- SPDX-License-Identifier: Apache-2.0
-- The work of the client program kv in scripts.yaml: config.users tasks read and
-- write new values. If config.waiting is set, that many tasks only sleep.
local kv = require "kv"

local padding = ("x"):rep(57)
local written = 0

local function work()
  while true do
    local key = "k" .. math.random(0, 999)
    if math.random(2) == 1 then
      pcall(kv.get, key)
    else
      written = written + 1
      pcall(kv.put, key, written .. padding)
    end
  end
end

for _ = 1, config.users or 0 do
  background(work)
end
for _ = 1, config.waiting or 0 do
  background(sleep, "1 h")
end
