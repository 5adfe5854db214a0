-- SPDX-License-Identifier: Apache-2.0
-- An HTTP store for test_templates.sh. Node 1 has the data, and the others ask it. config.bug plants a bug.
local json = require "json"
local bug, rows, keys, adds = config.bug, {}, {}, 0

local function apply(path, body)
  local key, value = path:match("^/kv/(.*)"), body or path:match("=(.*)")
  if path == "/list" then return 200, json.encode{rows = json.list(rows)} end
  if key and not body then return keys[key] and 200 or 404, keys[key] or "" end
  if key then
    adds = adds + 1
    if bug ~= "lose" or adds % 3 ~= 0 or adds < 9 then keys[key] = json.decode(body).text end
    return 204, ""
  end
  adds = adds + 1
  local hit = adds == 10 and bug
  if hit == "soft" then return 200, '{"results": [{"error": "failed: no leader"}]}' end
  if hit ~= "lose" and hit ~= "queue" then rows[#rows + 1] = value end
  if hit == "twice" then rows[#rows + 1] = value end
  return hit == "late" and 503 or hit == "queue" and 202 or hit ~= "hangup" and 200,
    hit == "late" and "failed: busy" or ""
end

local function answer(path, body)
  if me.id == 1 then return apply(path, body) end
  local good, got = pcall(require("http").request, "n1:80", "POST", path, body)
  if not good then return 502, got end
  if path ~= "/list" or me.id ~= 3 then return got.status, got.body end
  local own = json.decode(got.body).rows
  if config.rows then return 200, '{"rows": ' .. config.rows .. "}" end
  if bug == "diverge" then own[#own + 1] = "stray" end
  if bug == "order" and #own > 1 then own[1], own[2] = own[2], own[1] end
  if bug == "lag" and now() < duration("3 s") then own[#own] = nil end
  if bug == "clock" then own[#own + 1] = tostring(now()) end
  return bug == "broken" and 500 or 200, json.encode{rows = own}
end

listen(function(stream)
  for first in function() return stream:read("line") end do
    local size
    for line in function() return stream:read("line") end do
      if line == "" then break end
      size = size or tonumber(line:match("^content%-length: (%d+)"))
    end
    local status, body = answer(first:match(" (%S+)"), size and (size > 0 and stream:read(size) or ""))
    if not status then return end
    stream:write(("HTTP/1.1 %d X\r\ncontent-length: %d\r\n\r\n%s"):format(status, #body, body))
  end
end, ":80")
