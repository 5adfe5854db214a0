-- SPDX-License-Identifier: Apache-2.0
-- Sends requests of proto/scheduler.proto to node 1, without the checks of a client.
local expect = require "expect"
local protobuf = require "protobuf"

local wire = {LIST = 0, GET = 1, SUBMIT = 4, CANCEL = 5, START = 6, RENEW = 7, OUTPUT = 8, FINISH = 9,
              DELIVER = 10, RULES = 11, DUE = 14}
local CHANNEL, stream, last_id = 5, nil, 0

function wire.ask(verb, request)
  stream, last_id = stream or assert(connect(1, "1 s", CHANNEL)), last_id + 1
  request.verb, request.id = verb, last_id
  stream:send(protobuf.encode("seedbed.scheduler.Request", request))
  local bytes = stream:receive("1 s")
  stream = bytes and stream
  return bytes and protobuf.decode("seedbed.kv.Reply", bytes) or {status = "INVALID"}
end

function wire.read(verb, request)
  return protobuf.decode("seedbed.scheduler.Listing", expect.like(wire.ask(verb, request), {status = "OK"}).value)
end

function wire.refuses(words, spec)
  spec.command = spec.command or {"true"}
  expect.like(wire.ask(wire.SUBMIT, {recent_spec = spec}), {status = "MISMATCH", value = expect.has(words)},
              spec.cron or words)
end

-- Waits until all nodes take tasks.
function wire.ready()
  eventually("3 s", function()
    local workers = wire.read(wire.LIST, {task = math.maxinteger}).head.workers
    for _, node in ipairs(nodes) do expect.like(workers[node], {node = node, mode = 1}) end
  end, "100 ms")
end

return wire
