-- SPDX-License-Identifier: Apache-2.0
-- A driver of NATS and JetStream. Each request goes to any node.
local json = require "json"

local HELLO = 'CONNECT {"verbose":false,"headers":true,"no_responders":true}\r\nSUB %s.* 1\r\n'
local idle, serial = {}, 0

-- Sends messages {subject, body, headers}, and returns the answer to the last one and its reply subject.
-- Returns {error = ...} if there is no answer. A pull takes a new connection, so it gets no late delivery.
local function request(...)
  local messages, pull = {...}, (...)[1]:find("MSG.NEXT")
  local server = not pull and table.remove(idle) or connect(choose(nodes) .. ":4222", "1 s")
  if not server then return {error = "no connection"} end
  serial = serial + 1
  local prefix = idle[server] or ("_INBOX.%d-%d-%d"):format(me.id, me.incarnation, serial)
  local inbox = prefix .. "." .. serial
  local text = idle[server] and "" or HELLO:format(prefix)
  for i, message in ipairs(messages) do
    local head, body = "NATS/1.0\r\n", type(message[2]) == "table" and json.encode(message[2]) or message[2]
    for name, value in pairs(message[3] or {}) do head = ("%sNats-%s: %s\r\n"):format(head, name, value) end
    text = text .. ("HPUB %s %s %d %d\r\n%s\r\n%s\r\n"):format(
      message[1], i == #messages and inbox or "", #head + 2, #head + 2 + #body, head, body)
  end
  server:write(text)
  for line in function() return server:read("line", "2 s") end do
    local subject, reply = line:match("^H?MSG (%S+) 1 (%S*)")
    local data = subject and server:read(tonumber(line:match("%d+$")), "2 s")
    if data and (pull or subject == inbox) then
      if pull then server:close() else idle[server], idle[#idle + 1] = prefix, server end
      local status, body = data:match("^NATS/1.0 (%d+)"), data:gsub("^NATS/1.0.-\r\n\r\n", "")
      if status then return {error = status} end
      return body:find("^{") and json.decode(body) or {data = body}, reply
    end
  end
  server:close()
  return {error = "no answer"}
end
local function api(name, body) return request{"$JS.API." .. name, body or ""} end
local function must(answer) return not answer.error and answer or error(json.encode(answer.error), 0) end

return {request = request, api = api, must = must}
