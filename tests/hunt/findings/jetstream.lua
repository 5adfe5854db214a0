-- SPDX-License-Identifier: Apache-2.0
-- Requests to JetStream that are repeated until they succeed.
local nats = require "nats"

local js = {}

function js.publish(subject, body)
  return eventually("60 s", function() return nats.must(nats.request{subject, body or ""}) end, "300 ms")
end

function js.api(name, body) return js.publish("$JS.API." .. name, body) end

return js
