-- SPDX-License-Identifier: Apache-2.0
-- A client of the servers in this folder. A request is a line with a verb and JSON. An answer is
-- "ok" and JSON, or an error that begins with "failed:" (no effect) or "timeout:" (perhaps an effect).
local json = require "json"

local lines = {}

function lines.ask(node, verb, argument, limit)
  local stream <close>, why = connect(node .. ":7000", "1 s")
  if not stream then error("failed: " .. why, 0) end
  stream:write(verb .. " " .. json.encode(argument or 0) .. "\n")
  local answer, reason = stream:read("line", limit or "2 s")
  if not answer or not answer:find("^ok ") then error(answer or "timeout: " .. reason, 0) end
  return json.decode(answer:sub(4))
end

-- Returns a store for the module appends. Each transaction goes to one of these nodes.
function lines.lists(servers)
  return {transact = function(_, steps)
    for index, list in ipairs(lines.ask(choose(servers), "transact", steps)) do
      if steps[index][1] == "r" then steps[index][3] = list end
    end
  end}
end

return lines
