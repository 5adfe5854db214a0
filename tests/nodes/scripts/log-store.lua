-- SPDX-License-Identifier: Apache-2.0
-- An HTTP store for test_entries.sh. Node 1 keeps a log on its disk, and the others copy it. /list is a node's own
-- copy, and /read is that of node 1. With config.sync false, it may lose the newest entries. config.bug plants a bug.
local http = require "http"
local bug, rows, lock = config.bug, {}, mailbox()

local function load()
  for index, record in ipairs(disk.records("log")) do
    if bug ~= "hole" or index ~= 2 then rows[#rows + 1] = record.v end
  end
end

local function copy()
  local good, got = pcall(http.get, "n1:80", "/list")
  if not good then return end
  rows = {}
  for row in got.body:gmatch("[^\n]+") do rows[#rows + 1] = row end
  if bug == "diverge" and me.id == 3 and #rows > 5 then rows[4], rows[5] = rows[5], rows[4] end
end

local function add(value)
  lock:take()
  if bug == "damage" and #rows > 5 then value = value:sub(1, 150) end
  disk.append("log", {v = value})
  if bug == "twice" and #rows == 5 then disk.append("log", {v = value}) end -- shows after a restart
  if (config.sync or #rows % 20 == 0) and not disk.sync("log") then halt() end
  rows[#rows + 1] = value
  lock:put(true)
  for _, node in ipairs(bug == "behind" and nodes or {}) do
    background(pcall, http.get, "n" .. node .. ":80", "/copy")
  end
  return 200, ""
end

local function answer(path, body)
  if path == "/copy" and me.id > 1 then copy() end
  if path ~= "/add" and (path ~= "/read" or me.id == 1 or bug == "stale") then return 200, table.concat(rows, "\n") end
  if me.id == 1 then return add(body) end
  local good, got = pcall(http.request, "n1:80", "POST", path, body)
  return good and got.status or 502, good and got.body or ""
end

lock:put(true)
if me.id == 1 and bug == "early" and me.incarnation > 1 then
  background(function() lock:take() sleep("30 ms") load() lock:put(true) end)
elseif me.id == 1 then
  load()
  if #rows > 0 and not disk.sync("log") then halt() end
elseif bug ~= "behind" then -- With that bug, only a write makes a node copy the log.
  background(function() while true do copy() sleep("200..600 ms") end end)
end

listen(function(stream)
  for first in function() return stream:read("line") end do
    local size = 0
    repeat
      local line = stream:read("line")
      if not line then return end
      size = tonumber(line:match("^content%-length: (%d+)")) or size
    until line == ""
    local body = size == 0 and "" or stream:read(size)
    if not body then return end
    local status, text = answer(first:match(" (%S+)"), body)
    stream:write(("HTTP/1.1 %d X\r\ncontent-length: %d\r\n\r\n%s"):format(status, #text, text))
  end
end, ":80")
