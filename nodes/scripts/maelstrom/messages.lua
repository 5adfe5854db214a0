-- SPDX-License-Identifier: Apache-2.0
-- Sends and receives the datagrams of nodes/scripts/maelstrom_wire.h.
local core = require "seedbed.core"
local json = require "json"

local messages = {CLIENTS = core.MAELSTROM_CLIENTS, SERVERS = core.MAELSTROM_SERVERS}

-- An integer that Lua cannot hold is kept as a string that begins with this.
local LARGE = "\u{FDD0}"

messages.names = {} -- of the nodes, in Maelstrom's order
messages.hosts = {} -- their ids, by name
for number = 0, #nodes - 1 do
  messages.names[number + 1] = "n" .. number
  messages.hosts["n" .. number] = number == 0 and #nodes or number
end

-- Returns JSON that is equal for equal values.
function messages.text(value)
  local text = json.encode(value)
  return text:find(LARGE, 1, true) and text:gsub('"' .. LARGE .. '(-?%d+)"', "%1") or text
end

function messages.send(channel, src, dest, body)
  send(messages.hosts[dest] or error(("found %s, expected a node such as n0"):format(dest)),
       ('{"src":"%s","dest":"%s","body":%s}'):format(src, dest, messages.text(body)), channel)
end

-- Calls handle(message) for each message on `channel` that is not damaged.
function messages.listen(channel, handle)
  background(function()
    while true do
      local good, message = pcall(json.decode, receive(nil, channel), LARGE)
      if good and type(message) == "table" and type(message.body) == "table" then
        handle(message)
      end
    end
  end)
end

return messages
