-- SPDX-License-Identifier: Apache-2.0
-- Parses the text of a .proto file. Returns its types by their full names: a
-- message as describe() of protobuf_tables.c does, and an enum as {enum = ...}.
-- Source: "Protocol Buffers Language Specification (Proto3)".
local text, find = ... -- find(name) returns a type that is known already

-- The values of ProtobufCType. Those below `string` can be packed.
local SCALARS = {int32 = 0, sint32 = 1, sfixed32 = 2, int64 = 3, sint64 = 4,
                 sfixed64 = 5, uint32 = 6, fixed32 = 7, uint64 = 8, fixed64 = 9,
                 float = 10, double = 11, bool = 12, string = 14, bytes = 15}
local ENUM, MESSAGE = 13, 16
local NAME, PATH = "^[%a_][%w_]*$", "^%.?[%a_][%w_.]*$"

local types, all_fields = {}, {}
local token, start, at = nil, 1, 1 -- the next token, its place, and the one after

local function expect(good, what, found, place)
  if not good then
    local _, breaks = text:sub(1, (place or start) - 1):gsub("\n", "")
    found = found or token
    error(("line %d of the .proto text: found %s, expected %s"):format(
      breaks + 1, found == "" and "the end" or found, what), 0)
  end
  return good
end

-- Returns the token, which must match `pattern` if there is one.
local function take(pattern, what)
  local taken = token
  expect(token ~= "" and (not pattern or token:find(pattern)), what or "more")
  repeat
    start = text:match("^%s*()", at)
    at = text:match("^//[^\n]*()", start) or text:match("^/%*.-%*/()", start)
  until not at
  token = text:match("^%-?[%w_.]+", start) or text:sub(start, start)
  at = start + #token
  if token == '"' or token == "'" then
    while at <= #text and text:sub(at, at) ~= token do
      at = at + (text:sub(at, at) == "\\" and 2 or 1)
    end
    token, at = text:sub(start, at), math.min(at, #text) + 1
  end
  return taken
end

local function accept(word)
  return token == word and take()
end

local function need(word)
  expect(accept(word), word)
end

-- Returns the tokens before `last`, and takes that, too.
local function skip_to(last)
  local words = {}
  while not accept(last) do
    words[#words + 1] = accept "{" and skip_to "}" or take(nil, last)
  end
  return table.concat(words, " ")
end

-- Takes "= number [options];", and returns the number and the options.
local function numbering(least, most, used)
  need "="
  local number = token:find("^%-?0[0-7]+$") and tonumber(token, 8) or tonumber(token)
  expect(math.type(number) == "integer" and number >= least and number <= most and
           not used[number], ("a new number from %d to %d"):format(least, most))
  take()
  local options = accept "[" and skip_to "]" or ""
  need ";"
  return number, options
end

-- Calls `statement` for each one before the token `last`, if it has an effect.
local function statements(last, statement)
  while token ~= last do
    if accept "option" or accept "reserved" then
      skip_to ";"
    elseif not accept ";" then
      statement()
    end
  end
end

local function block(statement)
  need "{"
  statements("}", statement)
  take()
end

local function add_field(fields, scope, field)
  field.scope, field.place = scope, start
  all_fields[#all_fields + 1], fields[#fields + 1] = field, field
end

-- A map is a list of entries with a key and a value, as it is on the wire.
local function read_field(fields, scope, used, oneof)
  local field, entry = {repeated = not oneof and accept "repeated"}, nil
  local optional = not oneof and not field.repeated and accept "optional"
  add_field(fields, scope, field)
  field.type = take(PATH, "a field or }")
  if field.type == "map" and accept "<" then
    entry = {}
    for id, name in ipairs{"key", "value"} do
      add_field(entry, scope, {name = name, id = id, oneof = id,
                               type = take(PATH, "a type")})
      need(id == 1 and "," or ">")
    end
  end
  expect(not used[token], "a new name")
  field.name = take(NAME, "the name of a field")
  local id, options = numbering(1, (1 << 29) - 1, used)
  field.id, field.oneof = id, oneof or optional and id or nil
  field.packed = field.repeated and not options:find("packed = false", 1, true)
  used[id], used[field.name] = true, true
  if entry then
    field.repeated, field.type = true, field.name .. " entry"
    types[scope .. field.type] = entry
  end
end

-- Takes a message or an enum, or returns false. `scope` is "" or ends with a dot.
local function read_type(scope)
  local kind = accept "message" or accept "enum"
  if not kind then
    return false
  end
  expect(not types[scope .. token] and not find(scope .. token), "a new name")
  local name, new, used = scope .. take(NAME, "a name"), {}, {}
  types[name], new.enum = new, kind == "enum" and {} or nil
  block(function()
    if new.enum then
      local word = take(NAME, "a name or }")
      local number = numbering(-(1 << 31), (1 << 31) - 1, used)
      new.enum[word], new.enum[number] = number, new.enum[number] or word
    elseif accept "oneof" then
      local oneof = take(NAME, "a name")
      block(function() read_field(new, name .. ".", used, oneof) end)
    elseif not read_type(name .. ".") then
      read_field(new, name .. ".", used)
    end
  end)
  table.sort(new, function(a, b) return a.id < b.id end)
  return true
end

-- The name of a type is searched from the innermost scope outwards.
local function resolve(field)
  local path, scope = field.type, field.scope
  field.type = SCALARS[path]
  while not field.type do
    local name = path:match("^%.(.*)") or scope .. path
    local found = types[name] or find(name)
    if found then
      field.type, field.enum = found.enum and ENUM or MESSAGE, found.enum
      field.message = not found.enum and name
    end
    expect(found or scope ~= "", "a known type", path, field.place)
    scope = scope:gsub("[^.]*%.$", "")
  end
  field.packed = field.packed and field.type < SCALARS.string
end

local scope = ""
take()
if accept "syntax" then
  need "="
  take("^[\"']proto3[\"']$", '"proto3"')
end
statements("", function()
  if accept "package" then
    scope = take(PATH, "a name") .. "."
  elseif accept "import" then
    skip_to ";"
  elseif accept "service" or accept "extend" then
    take(PATH, "a name")
    need "{"
    skip_to "}"
  else
    expect(read_type(scope), "a message or an enum of proto3")
  end
end)
for _, field in ipairs(all_fields) do
  resolve(field)
end
return types
