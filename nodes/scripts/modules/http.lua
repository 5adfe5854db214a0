-- SPDX-License-Identifier: Apache-2.0
-- A client for HTTP/1.1 (RFC 9112). docs/simulate/scripts.md is its manual.
local core = require "seedbed.core"
local json = require "json"
local parse_headers = require "seedbed.headers"

local http = {CHANNEL = 11}

-- An older connection is not used again, because its server may be closing it.
local IDLE_MAX = duration("4 s")
-- These errors say what a key holds: it is missing, or has another version.
local RESULTS = {[404] = true, [409] = true, [412] = true}
local idle = {} -- lists of streams, by node or address

local function deadline_of(limit)
  return now() + duration(limit or core.host.timeout or "1 s")
end

-- These three raise a list with the reason if they cannot read.
local function take(stream, size, deadline)
  local bytes, why = stream:read(size, math.max(deadline - now(), 0))
  return bytes or error({why})
end

local function take_headers(stream, deadline)
  local headers, size, state = {}, nil, nil
  local function parse(text, at)
    size, state = parse_headers(headers, text, at)
    return size
  end
  repeat
    local _, why = core.read_parsed(stream, math.max(deadline - now(), 0), parse)
    if why or state == "damaged" then error({why or state}) end
  until state
  headers[1] = nil -- the name of the last line, for parse_headers
  return headers
end

-- Returns true if the header Connection, which may be nil, has the option close.
local function closes(connection)
  return ("," .. (connection or "") .. ","):lower():find(",%s*close%s*,") ~= nil
end

-- Also returns true if only the end of the connection has ended the body (section 6.3).
local function take_body(stream, headers, deadline)
  local pieces, coding, length = {}, headers["transfer-encoding"], headers["content-length"]
  if (coding or ""):lower():find("%f[^\0, \t]chunked$") then
    repeat
      local digits = (take(stream, "line", deadline) .. ";"):match("^0*(%x+)%s*;")
      local size = digits and #digits < 9 and tonumber(digits, 16) or error({"damaged"})
      pieces[#pieces + 1] = take(stream, size, deadline)
      if size > 0 and take(stream, "line", deadline) ~= "" then error({"damaged"}) end
    until size == 0
    take_headers(stream, deadline) -- the trailer
  elseif length and not coding then
    local digits = length:match("^%d+") -- The same number may be repeated.
    if not digits or (length .. ","):gsub(digits .. "%s*,%s*", "") ~= "" then error({"damaged"}) end
    return take(stream, math.tointeger(digits) or error({"damaged"}), deadline)
  else
    repeat
      local piece, why = stream:read(nil, math.max(deadline - now(), 0))
      pieces[#pieces + 1] = piece or why == "closed" and "" or error({why})
    until not piece
    return table.concat(pieces), true
  end
  return table.concat(pieces)
end

local function take_answer(stream, deadline, method)
  local version, digits =
    take(stream, "line", deadline):match("^HTTP/1%.(%d) (%d%d%d)")
  local status = tonumber(digits or error({"damaged"}))
  local headers = take_headers(stream, deadline)
  if status < 200 and status ~= 101 then
    return take_answer(stream, deadline, method)
  end
  local empty = method == "HEAD" or status == 101 or status == 204 or status == 304
  local answer = {status = status, headers = headers, body = ""}
  if not empty then answer.body, answer.unframed = take_body(stream, headers, deadline) end
  if (headers["content-type"] or ""):lower():find("json") then
    local good, value = pcall(json.decode, answer.body)
    if good then answer.json = value end
  end
  if version == "0" or closes(headers.connection) or headers["transfer-encoding"] and headers["content-length"] then
    stream:close()
  end
  return answer
end

function http.read(stream, limit, method)
  local good, answer = pcall(take_answer, stream, deadline_of(limit), method)
  if good then
    return answer
  end
  return nil, type(answer) == "table" and answer[1] or error(answer, 0)
end

local function compose(node, method, path, body, options)
  local headers = {host = type(node) == "string" and node:find(":") and node or "localhost",
                   authorization = options.token and "Bearer " .. options.token}
  if type(body) == "table" then
    body, headers["content-type"] = json.encode(body), "application/json"
  end
  headers["content-length"] = body and #body
  for name, value in pairs(options.headers or {}) do
    headers[name:lower()] = value
  end
  local lines = {("%s %s HTTP/1.1\r\n"):format(method, path)}
  for name, value in pairs(headers) do
    lines[#lines + 1] = name .. ": " .. value .. "\r\n"
  end
  return table.concat(lines) .. "\r\n" .. (body or ""), closes(headers.connection)
end

local function reuse(node)
  idle[node] = idle[node] or {}
  while #idle[node] > 0 do
    local stream = table.remove(idle[node])
    if stream.state == "open" and stream.unread == 0 and
      now() - stream.used < IDLE_MAX then
      return stream
    end
    stream:close()
  end
end

function http.request(node, method, path, body, options)
  options = options or {}
  local deadline = deadline_of(options.limit)
  local function fail(text, why)
    error(("%s %s: " .. text):format(method, path:sub(1, 60), node, why), 0)
  end
  local bytes, alone = compose(node, method, path, body, options)
  local stream, why = not alone and reuse(node) or nil, nil
  local reused = stream ~= nil
  if not stream then
    stream, why = connect(node, deadline - now(), http.CHANNEL)
  end
  if not stream then
    fail("failed: no connection to node %s (%s)", why)
  end
  local answer
  local _ <close> = setmetatable({}, {__close = function()
    return answer or stream:close()
  end})
  stream:write(bytes)
  answer, why = http.read(stream, math.max(deadline - now(), 0), method)
  if not answer and reused and stream.state ~= "open" and now() < deadline and
    (method == "GET" or method == "HEAD") and not options.once then
    -- A server may close an idle connection at any time (section 9.3.1).
    return http.request(node, method, path, body,
      setmetatable({limit = deadline - now()}, {__index = options}))
  elseif not answer then
    fail("timeout: no answer from node %s (%s); it may have happened", why)
  elseif answer.status == 101 then
    answer.stream = stream
  elseif stream.state == "open" and not alone then -- section 9.6
    stream.used = now()
    table.insert(idle[node], stream)
  else
    stream:close()
  end
  core.answered(answer.status >= 400 and ("status %d for %s %s"):format(answer.status, method, path) or nil,
                RESULTS[answer.status])
  return answer
end

function http.get(node, path, options)
  return http.request(node, "GET", path, nil, options)
end

function http.post(node, path, body, options)
  return http.request(node, "POST", path, body or "", options)
end

return http
