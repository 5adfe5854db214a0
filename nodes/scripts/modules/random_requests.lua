-- SPDX-License-Identifier: Apache-2.0
-- Makes requests from the types that cluster.describe returns. Most values come from
-- a small set or from earlier answers, so that requests meet the same rows.
local MS = 1000000
local REMEMBERED = 8 -- messages for each name of a field
local DEPTH_MAX = 4
local JSON = "seedbed.call.Json"

-- By type: the usual values, and the rare ones.
local INT32 = {{1, 1, 2, 3}, {-1, 10, 100, 0x7fffffff, -0x80000000}}
local INT64 = {{1, 1, 2, 3}, {-1, 10, 100, math.maxinteger, math.mininteger}}
local UINT32 = {{1, 1, 2, 3}, {10, 100, 0xffffffff}}
local UINT64 = {{1, 1, 2, 3}, {10, 100, math.maxinteger, "18446744073709551615"}}
local FLOAT = {{1, 2, 50}, {-1, 0.5, 100, 1e30}}
local VALUES = {
  string = {{"a", "a", "b", "b", "c"}, {"a.b", "a.b", "ab", "*", ">", 'é"\1', ("n"):rep(255), ("n"):rep(256)}},
  bytes = {{"YQ==", "Yg=="}, {"AA==", "AQ==", "/w=="}},
  bool = {{true}, {false}},
  duration = {{20 * MS, 200 * MS, 1000 * MS}, {1, 3600000 * MS, "18446744073709551615"}},
  int32 = INT32, sint32 = INT32, sfixed32 = INT32, uint32 = UINT32, fixed32 = UINT32,
  int64 = INT64, sint64 = INT64, sfixed64 = INT64, uint64 = UINT64, fixed64 = UINT64,
  float = FLOAT, double = FLOAT,
  [JSON] = {{1, 2, 3, "a"}, {true, -1.5, {1}, {a = 1}}}}
local LARGE = ("x"):rep(50000) -- a few of these fill a page

local Requests = {}
Requests.__index = Requests

-- Returns the text that only `tenant` sends.
function Requests.secret(tenant) return "secret-of-" .. tenant end

-- Returns a tenant other than `tenant` whose secret is in `text`, or nil.
function Requests.foreign(text, tenant)
  for owner in text:gmatch("secret%-of%-(t%d)") do
    if owner ~= tenant then return owner end
  end
end

-- Keeps `value`, and the messages in it, for later requests.
function Requests:remember(value)
  for name, item in pairs(value) do
    if type(item) == "table" and (type(name) == "string" or name <= 2 or name == #value) then
      self:remember(item)
    end
    if self.seen[name] and item and item ~= "" and item ~= 0 then
      table.insert(self.seen[name], 1, value)
      self.seen[name][REMEMBERED + 1] = nil
    end
  end
end

local function any(list) return list and list[1] and choose(list) end

-- Returns true if `value`, which is from another message, may be sent in `field`.
function Requests:fits(field, value)
  local values = VALUES[field.type]
  if type(value) == "string" then
    return #value < 300 and not self.foreign(value, self.tenant) and
             (field.type == "string" or field.type == JSON or not values and self.types[field.type].has[value])
  end
  return values and type(value) == type(values[1][1])
end

-- Returns one value for `field`. It is like `model` if that fits.
function Requests:item(field, model, depth)
  local values, declared = VALUES[field.type], self.types[field.type]
  if self.given[field.name] and model == nil and chance(0.9) then
    return choose(self.given[field.name])
  elseif not values and not declared.values[1] then
    return self:message(declared, type(model) == "table" and model or nil, depth + 1)
  end
  if model == nil and chance(0.4) then -- A field "owner" may need an earlier "id".
    local name = chance(0.7) and field.name or choose(self.names)
    model = (any(self.seen[name]) or {})[name]
    model = type(model) == "table" and any(model) or model
  end
  if self:fits(field, model) then
    return model
  elseif not values then
    return choose(declared.values)
  elseif field.type == "string" or field.type == JSON then
    if self.tenant ~= "" and chance(0.15) then return self.secret(self.tenant) end
    if chance(self.large) then return LARGE end
  end
  return choose(values[chance(self.rare) and 2 or 1])
end

function Requests:list(field, model, depth)
  local entry, list = self.types[field.type], {}
  model = type(model) == "table" and model or {}
  for i = 1, model[1] and math.min(#model, 4) or choose{1, 1, 2, 3} do
    if entry and entry.map then
      list[tostring(self:item(entry.fields[1], nil, depth))] = self:item(entry.fields[2], nil, depth)
    else
      list[i] = self:item(field, chance(0.8) and model[i] or nil, depth)
    end
  end
  return list
end

-- Returns a message of the type `declared`. It takes most fields that `model` has from there.
function Requests:message(declared, model, depth)
  local fields, message, oneofs = declared.fields, {}, {}
  if not model and fields[1] and chance(0.7) then -- The first fields usually name a row.
    local first = math.random(#fields)
    model = any(self.seen[fields[math.random(first)].name])
  end
  for place, field in ipairs(depth <= DEPTH_MAX and fields or {}) do
    local like
    if model and chance(0.85) then like = model[field.name] end
    if (like ~= nil or chance(place <= 2 and 0.85 or self.filled)) and not oneofs[field.oneof] then
      message[field.name] = (field.repeated and self.list or self.item)(self, field, like, depth)
      oneofs[field.oneof] = field.oneof ~= 0
    end
  end
  return message
end

-- Returns a request for the type with this `name`, as `tenant` would send it.
function Requests:make(name, tenant, model)
  self.tenant = tenant
  return self:message(self.types[name], model, 1)
end

-- Draws how full and how unusual the next requests are.
function Requests:vary()
  self.filled, self.rare, self.large = choose{0.2, 0.5, 0.9}, choose{0.02, 0.1, 0.3}, choose{0, 0, 0, 0, 0.05}
end

-- `types` is Description.types. `given` has lists of values by the name of a field.
function Requests.new(types, given)
  local self = setmetatable({types = {}, seen = {}, names = {}, given = given}, Requests)
  for _, declared in ipairs(types) do
    self.types[declared.name], declared.has = declared, {}
    for _, value in ipairs(declared.values) do declared.has[value] = true end
    for place, field in ipairs(declared.fields) do
      self.seen[field.name] = {}
      self.names[#self.names + 1] = place == 1 and field.name or nil
    end
  end
  return self
end

return Requests
