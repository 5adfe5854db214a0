-- SPDX-License-Identifier: Apache-2.0
-- The driver `http`: a store whose requests are templates in `config`.
local bytes = require "seedbed.bytes"
local core = require "seedbed.core"
local http = require "http"
local json = require "json"
local work = require "workload-steps"

local READS, REDIRECTS_MAX, AVOID_FOR = {read = true, list = true}, 5, duration("10 s")
local COMPRESSED = {br = true, deflate = true, gzip = true, ["x-gzip"] = true, zstd = true}

local settings, store = {}, {} -- The settings are text. In `config`, 012345 is the number 12345.
for key, value in ("\n" .. core.config):gmatch("\n([^\n=]+)=([^\n]*)") do settings[key] = value end
local function setting(name) return settings[name] or core.refuse("config." .. name .. " is missing") end

-- Raises an error with `outcome`, "failed" or "timeout". No text of a server can change the outcome.
local function raise(outcome, name, why)
  why = (#why > 200 and why:sub(1, 200) .. "..." or why):gsub("%s+", " ")
  why = why:gsub("failed:", "failed,"):gsub("timeout:", "timeout,")
  error(("%s: config.%s: %s"):format(outcome, name, why), 0)
end

local function in_url(text) return (text:gsub("[^%w._~-]", function(c) return ("%%%02X"):format(c:byte()) end)) end
local function in_json(text) return json.encode(text):sub(2, -2) end

-- Returns the method, path, body and headers of the request `name`.
local function compose(name, values)
  local method, path, body = setting(name):match("^(%u+) (/%S*) *(.*)$")
  if not method then work.refuse(name, "a method and a path") end
  local headers = {["content-type"] = body:find("^[%w_.-]+=") and "application/x-www-form-urlencoded" or
                     body:find("^[{%[]") and not body:find("^{%a") and "application/json" or "text/plain"}
  -- A server may close a kept connection at any time, and only a GET that reads can then be sent again.
  if method ~= "GET" or not READS[name] then headers.connection = "close" end
  for key, value in pairs(settings) do
    if key:find("^header%.") then headers[key:sub(8):lower()] = value end
  end
  headers["accept-encoding"] = "identity" -- The driver cannot decompress, even if header.NAME asks for that.
  local function fill(text, escape)
    return (text:gsub("{(%a+):?(%w*)}", function(word, coding)
      return values[word] and escape(coding == "base64" and bytes.base64(values[word]) or tostring(values[word]))
    end))
  end
  local kind = headers["content-type"]
  body = fill(body, kind:find("json") and in_json or kind:find("urlencoded") and in_url or tostring)
  return method, fill(path, in_url), method ~= "GET" and body or nil, headers
end

-- `rule` is nil, or alternatives such as "404|not leader|503 no quorum": a status, a text in the body, or both.
local function matches(rule, answer)
  for one in (rule or ""):gmatch("[^|]+") do
    local status, text = (one .. " "):match("^%s*([1-5]%d%d) (.*)")
    if (not status or tonumber(status) == answer.status) and
      answer.body:find((text or one):match("^%s*(.-)%s*$"), 1, true) then
      return true
    end
  end
  return false
end

-- Returns true if decoded JSON has a member `error` or `errors` that is not empty.
local function has_error(value)
  for key, item in pairs(type(value) == "table" and value or {}) do
    local empty = not item or item == json.null or item == "" or item == 0 or type(item) == "table" and not next(item)
    if (key == "error" or key == "errors") and not empty or has_error(item) then return true end
  end
  return false
end

-- Returns "ok", "negative" if the answer matches that rule, "failed" if it matches config.refused, or "timeout".
local function judge(name, answer, negative)
  local ok, refused = settings[name .. ".ok"], matches(settings.refused, answer)
  local confirmed = matches(ok, answer) and (answer.status < 300 or name == "setup") -- The table may exist already.
  local doubtful = answer.status < 300 and has_error(answer.json)
  if not (refused or confirmed or doubtful) and matches(negative, answer) then return "negative" end
  if not refused and (confirmed or not ok and not doubtful and matches("200|201|204", answer)) then return "ok" end
  return refused and not confirmed and "failed" or "timeout"
end

local gave_json = {} -- by name of a request and status: true if such an answer has ever been a JSON object or list

-- Returns the answer. Without one, returns nil, "failed" or "timeout", and the reason.
local function exchange(name, address, method, path, body, headers)
  local options = {headers = headers, once = not READS[name]}
  local good, answer = pcall(http.request, address, method, path, body, options)
  if not good then
    local outcome, why = answer:match("^%S+ %S+: (%a+): (no .*)")
    return nil, outcome == "failed" and outcome or "timeout", why or answer
  end
  local coding = answer.headers["content-encoding"] or ""
  if READS[name] and answer.status < 300 and answer.body ~= "" and COMPRESSED[coding:lower()] then
    return nil, "timeout", "the answer has the Content-Encoding " .. coding .. "; switch off the server's compression"
  end
  local decoded, value = pcall(json.decode, answer.body, "")
  answer.json = decoded and value or nil
  if answer.status >= 300 then return answer end
  if type(answer.json) == "table" then
    gave_json[name .. answer.status] = true
  elseif answer.unframed then
    -- If a server dies, a body without a length looks complete (RFC 9112, section 8). The rest may hold an error.
    local cut = gave_json[name .. answer.status]
    if READS[name] then
      local alive, again = pcall(http.request, address, method, path, body, options)
      cut = not alive or again.status ~= answer.status or
              #again.body > #answer.body and again.body:sub(1, #answer.body) == answer.body
    end
    if cut then return nil, "timeout", "the answer has no length, and may be incomplete" end
  end
  return answer
end

-- Returns the path without the segments . and .., and with its query.
local function without_dots(target)
  local path, query = target:match("^([^?]*)(.*)")
  local kept = {}
  for segment in path:gsub("/%.%.?$", "%0/"):gmatch("/([^/]*)") do
    if segment == ".." then table.remove(kept) elseif segment ~= "." then kept[#kept + 1] = segment end
  end
  return "/" .. table.concat(kept, "/") .. query
end

-- Returns the address and path that the header Location names, or nil if there is none for plain HTTP.
local function location_of(answer, address, path)
  local place = (answer.headers.location or ""):match("^[^#]*"):gsub("^[Hh][Tt][Tt][Pp]:", "")
  local host, rest = place:match("^//([^/?]+)/?(.*)")
  if host then return host:lower() .. (host:find(":%d+$") and "" or ":80"), without_dots("/" .. rest) end
  if place == "" or place:find("^[%w+.-]+:") then return nil end
  local base = place:find("^/") and "" or path:match(place:find("^?") and "^[^?]*" or "^[^?]*/")
  return address, without_dots(base .. place)
end

-- Returns "n1:80" for "10.0.0.1:80", and any other address as it is.
local function server_of(address)
  local high, low, port = address:match("^10%.0%.(%d+)%.(%d+):(%d+)$")
  return high and ("n%d:%s"):format(tonumber(high) * 256 + tonumber(low), port) or address
end

local has_taken = {} -- by server: true if it has taken the last change that it got from this client

-- Sends a request to `address`, and follows its redirects; with `stay`, only within that server. Returns the word
-- of judge(), the reason of a failure, the answer if there is one, and true if another node may get the request.
local function visit(name, values, negative, address, stay)
  local method, path, body, headers = compose(name, values)
  for hop = 0, REDIRECTS_MAX do
    local server = server_of(address)
    local had_taken = has_taken[server] -- Another task may change it meanwhile.
    local answer, outcome, why = exchange(name, address, method, path, body, headers)
    if not answer then return outcome, why, nil, outcome == "failed" end
    outcome, why = judge(name, answer, negative), ("the answer is %d %s"):format(answer.status, answer.body)
    local to, place = location_of(answer, address, path)
    local stays = to and server_of(to) == server
    -- A redirect to another path of the same server, as for a missing slash, says nothing about its role.
    local moved = stays and place ~= path and matches("307|308", answer)
    -- A leader that has just lost its role may have stored the change. So that one is never sent again.
    local harmless = READS[name] or moved or not (had_taken or has_taken[server])
    if not (READS[name] or moved) then has_taken[server] = outcome == "ok" end
    if outcome == "ok" or outcome == "negative" or not harmless then return outcome, why, answer, false end
    -- A server may answer 301, 302 or 303 after it has made a change (RFC 9110, section 15.4).
    local unchanged = outcome == "failed" or READS[name]
    if not (to and matches(unchanged and "301|302|303|307|308" or "307|308", answer)) or
      hop == REDIRECTS_MAX or stay and not stays then
      return outcome, why, answer, unchanged
    end
    if answer.status == 303 and READS[name] then
      method, body = "GET", nil
      for key in pairs(headers) do
        if key:find("^content%-") then headers[key] = nil end
      end
    end
    address, path = to, place
  end
end

local avoided = {} -- by node: until when changes go elsewhere, because it has given one an unknown outcome

-- Returns all nodes in the order in which a request tries them. The first is drawn.
local function order_of(name)
  local order, rank, shift = {}, {}, math.random(#nodes)
  for index, node in ipairs(nodes) do
    order[index] = node
    rank[node] = math.max(not READS[name] and avoided[node] or 0, now()) + (index + shift) % #nodes
  end
  table.sort(order, function(a, b) return rank[a] < rank[b] or rank[a] == rank[b] and a < b end)
  return order
end

-- Returns the answer if the request has succeeded, and false if the answer matches the rule `negative`. Without
-- `node`, tries one node after the other while the request has had no effect. Raises "failed:" if that is still so.
local function ask(name, values, negative, node)
  local outcome, why, answer, may_repeat
  for _, target in ipairs(node and {node} or config.address and {config.address} or order_of(name)) do
    local address = target == config.address and target or ("n%d:%s"):format(target, setting("port"))
    outcome, why, answer, may_repeat = visit(name, values, negative, address, node ~= nil)
    if not READS[name] then
      avoided[target] = outcome == "timeout" and now() + AVOID_FOR or nil
      if not answer then avoided = {} end -- Another node may lead by now.
    end
    if outcome == "ok" or outcome == "negative" then return outcome == "ok" and answer end
    if not may_repeat then break end
  end
  raise(outcome, name, why)
end

-- Returns the list of the values at `place` in a JSON answer, as text. A last * puts the name before each member.
local function values_at(name, place, answer)
  local path, coding = place:match("^([^:]*):?(.*)")
  if answer.json == nil then raise("timeout", name .. ".at", "the answer is not JSON: " .. answer.body) end
  local found = {{answer.json}}
  for step in path:gmatch("[^.]+") do
    local inner = {}
    for _, one in ipairs(found) do
      for key, item in pairs(type(one[1]) == "table" and one[1] or {}) do
        local named = type(key) == "string"
        local counts = item ~= json.null or step == "*" and not named and name == "list"
        if (step == "*" or step == (named and key or tostring(key - 1))) and counts then
          inner[#inner + 1] = {item, step == "*" and named and name == "list" and key .. ": " or nil}
        end
      end
    end
    found = inner
  end
  for index, one in ipairs(found) do
    local good, text = true, type(one[1]) == "string" and one[1] or json.encode(one[1])
    if coding == "base64" and one[1] ~= json.null then good, text = pcall(bytes.from_base64, text) end
    if not (good and text) then raise("timeout", name .. ".at", "a value is not Base64: " .. answer.body) end
    found[index] = (one[2] or "") .. text
  end
  return found
end

function store.add(_, value) ask("add", {value = value}) end
function store.write(_, key, value) ask("write", {key = key, value = value}) end

function store.read(_, key)
  local answer = ask("read", {key = key}, settings.missing or "404")
  if answer and settings["read.at"] then return values_at("read", settings["read.at"], answer)[1] end
  return answer and answer.body:match("^%s*(.*%S)") or nil
end

-- A JSON object needs a place: all replicas would agree on its frame, even without any data.
function store.list(_, node)
  local answer, rows = ask("list", {}, nil, node), {}
  local place = settings["list.at"] or answer.json and answer.body:find("^%s*%[") and "*"
  if not place and answer.json and answer.body:find("^%s*{") then
    raise("timeout", "list", "set config.list.at to the place of the rows in " .. answer.body)
  end
  local function has_data(row) return row:find("[^][{}%s]") and row ~= "null" end
  for line in (place and "" or answer.body):gmatch("[^\r\n]+") do rows[#rows + 1] = has_data(line) and line or nil end
  -- Empty items count, but alone they are no data.
  local items = place and values_at("list", place, answer) or {}
  for _, item in ipairs(items) do
    if has_data(item) then return items end
  end
  return rows
end

work.with_history(store)
store.read_all = settings.read and function()
  local answer = ask("read", {})
  return settings["read.at"] and values_at("read", settings["read.at"], answer) or {answer.body}
end
function store:cas(key, _, new) self:put(key, new) end -- There is no template for a swap.

-- A wrong template would look like a lost write later. The zeros notice a server that makes numbers of values.
local function read_back(key)
  store:write(key, "007")
  local found = store:read(key)
  if found ~= "007" then raise("failed", "read", "found " .. (found or "nothing") .. " after a write of 007") end
end

return {store = function()
  for key in pairs(settings) do setting(key:match("^(%a+)%.[oa][kt]$") or key) end
  if not (settings.list or settings.write) then core.refuse("config needs either list, or read and write") end
  if settings.list or not config.address then setting("port") end
  if settings.setup then work.insist(ask, "setup", {}) end
  if settings.write then work.insist(read_back, "ready" .. me.id) end
  return store
end}
