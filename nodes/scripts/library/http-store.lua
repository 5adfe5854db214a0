-- SPDX-License-Identifier: Apache-2.0
-- The driver `http`: a store whose requests are templates in `config`.
local bytes = require "seedbed.bytes"
local core = require "seedbed.core"
local http = require "http"
local json = require "json"
local work = require "workload-steps"

local settings, store = {}, {} -- The settings are text. In `config`, 012345 is the number 12345.
for key, value in ("\n" .. core.config):gmatch("\n([^\n=]+)=([^\n]*)") do settings[key] = value end
local function setting(name) return settings[name] or error("config." .. name .. " is missing", 0) end

-- Raises an error with `outcome`, "failed" or "timeout". No text of a server can change the outcome.
local function raise(outcome, name, why)
  why = why:sub(1, 200):gsub("%s+", " "):gsub("failed:", "failed,"):gsub("timeout:", "timeout,")
  error(("%s: config.%s: %s"):format(outcome, name, why), 0)
end

local function in_url(text) return (text:gsub("[^%w._~-]", function(c) return ("%%%02X"):format(c:byte()) end)) end
local function in_json(text) return json.encode(text):sub(2, -2) end

-- Returns the method, path, body and headers of the request `name`.
local function compose(name, values)
  local method, path, body = setting(name):match("^(%u+) (/%S*) *(.*)$")
  assert(method, "config." .. name .. " must begin with a method and a path")
  local headers = {["content-type"] = body:find("^[%w_.-]+=") and "application/x-www-form-urlencoded" or
                     body:find("^[{%[]") and not body:find("^{%a") and "application/json" or "text/plain"}
  for key, value in pairs(settings) do
    if key:find("^header%.") then headers[key:sub(8):lower()] = value end
  end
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

-- Sends a request once. Returns its answer if it has succeeded, and false if the answer matches the rule `negative`.
-- Raises "failed:" only if nothing was sent, or if the answer matches config.refused.
local function ask(name, values, negative, node)
  local method, path, body, headers = compose(name, values)
  local address = not node and config.address or ("n%d:%s"):format(node or choose(nodes), setting("port"))
  local good, answer = pcall(http.request, address, method, path, body, {headers = headers, once = true})
  if not good then
    local outcome, why = answer:match("^%S+ %S+: (%a+): (no .*)")
    raise(outcome == "failed" and outcome or "timeout", name, why or answer)
  end
  local decoded, value = pcall(json.decode, answer.body, "")
  answer.json = decoded and value or nil
  local ok, refused = settings[name .. ".ok"], matches(settings.refused, answer)
  local confirmed = matches(ok, answer) and (answer.status < 300 or name == "setup") -- The table may exist already.
  local doubtful = answer.status < 300 and has_error(answer.json)
  if not (refused or confirmed or doubtful) and matches(negative, answer) then return false end
  if not refused and (confirmed or not ok and not doubtful and matches("200|201|204", answer)) then return answer end
  raise(refused and not confirmed and "failed" or "timeout", name,
        ("the answer is %d %s"):format(answer.status, answer.body))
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
        if (step == "*" or step == (named and key or tostring(key - 1))) and item ~= json.null then
          inner[#inner + 1] = {item, step == "*" and named and name == "list" and key .. ": " or nil}
        end
      end
    end
    found = inner
  end
  for index, one in ipairs(found) do
    local good, text = true, type(one[1]) == "string" and one[1] or json.encode(one[1])
    if coding == "base64" then good, text = pcall(bytes.from_base64, text) end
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
  local function add(row) rows[#rows + 1] = row:find("[^][{}%s]") and row ~= "null" and row or nil end
  for _, row in ipairs(place and values_at("list", place, answer) or {}) do add(row) end
  for line in (place and "" or answer.body):gmatch("[^\r\n]+") do add(line) end
  return rows
end

work.with_history(store)
function store:cas(key, _, new) self:put(key, new) end -- There is no template for a swap.

-- A wrong template would look like a lost write later. The zeros notice a server that makes numbers of values.
local function read_back(key)
  store:write(key, "007")
  local found = store:read(key)
  if found ~= "007" then raise("failed", "read", "found " .. (found or "nothing") .. " after a write of 007") end
end

return {store = function()
  for key in pairs(settings) do setting(key:match("^(%a+)%.[oa][kt]$") or key) end
  assert(settings.port and (settings.list or settings.write), "config needs port, and either list, or read and write")
  if settings.setup then work.insist(ask, "setup", {}) end
  if settings.write then work.insist(read_back, "ready" .. me.id) end
  return store
end}
