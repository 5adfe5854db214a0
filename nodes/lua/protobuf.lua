-- SPDX-License-Identifier: Apache-2.0
-- Converts between packed Protocol Buffers messages and tables.
-- Source: "Encoding" in the documentation of Protocol Buffers.
local describe, compile_schema = ... -- of protobuf_tables.c
local json = require "json"

local VARINT, FIXED64, BYTES, FIXED32 = 0, 1, 2, 5

-- By ProtobufCType. Negative integers stand for the upper half of a uint64.
local TYPES = {[0] =
  {wire = VARINT, format = "<i4"}, {wire = VARINT, format = "<i4", zigzag = true},
  {wire = FIXED32, format = "<i4"},
  {wire = VARINT, format = "<i8"}, {wire = VARINT, format = "<i8", zigzag = true},
  {wire = FIXED64, format = "<i8"},
  {wire = VARINT, format = "<I4"}, {wire = FIXED32, format = "<I4"},
  {wire = VARINT, format = "<i8"}, {wire = FIXED64, format = "<i8"},
  {wire = FIXED32, format = "<f", real = true},
  {wire = FIXED64, format = "<d", real = true},
  {wire = VARINT, boolean = true}, {wire = VARINT, format = "<i4"},
  {wire = BYTES}, {wire = BYTES}, {wire = BYTES}}

local function fail(text, ...)
  error(text:format(...), 0)
end

local messages = {}
local declared = {} -- the script's own messages and enums, by name

local function find(name)
  return declared[name] or describe(name)
end

local function declare(text)
  if type(text) ~= "string" then
    fail("found %s, expected the text of a .proto file", type(text))
  end
  for name, new in pairs(compile_schema()(text, find)) do
    declared[name] = new
  end
end

-- Returns the list of fields, which also has them `by` name and by number.
local function fields_of(name)
  if not messages[name] then
    local fields = type(name) == "string" and find(name)
    if not fields or fields.enum then
      fail("there is no message %s (a name is like seedbed.kv.Request)", name)
    end
    fields.by = {}
    for _, field in ipairs(fields) do
      field.type, field.owner = TYPES[field.type], name
      field.plain = not (field.repeated or field.oneof or field.message)
      fields.by[field.name], fields.by[field.id] = field, field
    end
    messages[name] = fields
  end
  return messages[name]
end

-- Decoding ---------------------------------------------------------------------

local function get_varint(bytes, at)
  local value = 0
  for i = 0, 9 do
    local byte = bytes:byte(at + i) or 0x80
    value = value | (byte & 0x7f) << 7 * i
    if byte < 0x80 then
      return value, at + i + 1
    end
  end
end

-- Returns an integer or a string, and the next position; nil if it is damaged.
local function get(bytes, at, wire)
  local size = wire == FIXED32 and 4 or wire == FIXED64 and 8
  if wire == VARINT then
    return get_varint(bytes, at)
  elseif wire == BYTES then
    size, at = get_varint(bytes, at)
  end
  if size and size >= 0 and size <= #bytes - at + 1 then
    return bytes:sub(at, at + size - 1), at + size
  end
end

local decode

-- `old` is an earlier message of the same field, with which this one is merged.
local function value_of(field, raw, old)
  local kind = field.type
  if kind.wire == BYTES then
    return field.message and decode(field.message, raw, old) or raw
  elseif kind.boolean then
    return raw ~= 0
  elseif kind.wire == VARINT then
    raw = ("<i8"):pack(kind.zigzag and raw >> 1 ~ -(raw & 1) or raw)
  end
  local number = kind.format:unpack(raw)
  return field.enum and field.enum[number] or number
end

local ZEROS = {[VARINT] = 0, [BYTES] = "", [FIXED32] = ("\0"):rep(4),
               [FIXED64] = ("\0"):rep(8)}

local function empty(fields)
  local message = {}
  for _, field in ipairs(fields) do
    if field.repeated then
      message[field.name] = json.list()
    elseif field.plain then
      message[field.name] = value_of(field, ZEROS[field.type.wire])
    end
  end
  return message
end

-- Returns false if `raw` does not suit the field.
local function store(message, fields, field, wire, raw)
  local old, at = message[field.name], 1
  if wire == field.type.wire and field.repeated then
    old[#old + 1] = value_of(field, raw)
  elseif wire == field.type.wire then
    for _, other in ipairs(field.oneof and fields or {}) do
      if other.oneof == field.oneof then
        message[other.name] = nil
      end
    end
    message[field.name] = value_of(field, raw, old)
  elseif wire == BYTES and field.repeated then
    while at <= #raw do
      local item
      item, at = get(raw, at, field.type.wire)
      if not item then
        return false
      end
      old[#old + 1] = value_of(field, item)
    end
  else
    return false
  end
  return true
end

function decode(name, bytes, message)
  local fields, at = fields_of(name), 1
  message = message or empty(fields)
  while at <= #bytes do
    local tag, raw
    tag, at = get_varint(bytes, at)
    if tag and tag >> 3 > 0 then
      raw, at = get(bytes, at, tag & 7)
    end
    local field = raw and fields.by[tag >> 3]
    if not raw or field and not store(message, fields, field, tag & 7, raw) then
      fail("the bytes are not a message %s", name)
    end
  end
  return message
end

-- Encoding ---------------------------------------------------------------------

local function varint(value)
  return value >> 7 == 0 and string.char(value) or
           string.char(value & 0x7f | 0x80) .. varint(value >> 7)
end

local function expect(good, field, what, value)
  if not good then
    local shown = type(value) == "number" or type(value) == "string" and #value < 40
    fail("%s.%s: expected %s, found %s", field.owner, field.name, what,
         shown and value or type(value))
  end
end

local encode

-- Returns `value` as it is packed, without a tag.
local function packed(field, value)
  local kind, number = field.type, value
  if field.message then
    expect(type(value) == "table", field, "a table", value)
    value = encode(field.message, value)
  end
  if kind.wire == BYTES then
    expect(type(value) == "string", field, "a string", value)
    return varint(#value) .. value
  elseif kind.boolean then
    expect(type(value) == "boolean", field, "true or false", value)
    return value and "\1" or "\0"
  elseif field.enum and type(value) == "string" then
    number = field.enum[value]
    expect(number, field, "a name of its enum", value)
  end
  local good, bytes = pcall(string.pack, kind.format, number)
  expect(good and type(number) == "number", field, kind.real and "a number" or
           "an integer in the range of its type", value)
  if kind.wire ~= VARINT then
    return bytes
  end
  number = math.tointeger(number)
  return varint(kind.zigzag and number << 1 ~ -(number >> 63) or number)
end

local function packed_list(field, list, tag)
  expect(type(list) == "table", field, "a list", list)
  local items = {}
  for key, item in pairs(list) do
    expect(key == #items + 1, field, "a list without gaps or other keys", key)
    items[key] = (field.packed and "" or tag) .. packed(field, item)
  end
  local bytes = table.concat(items)
  return field.packed and #items > 0 and
           varint(field.id << 3 | BYTES) .. varint(#bytes) .. bytes or bytes
end

function encode(name, message)
  local fields, parts, chosen = fields_of(name), {}, {}
  for key in pairs(message) do
    if type(key) ~= "string" or not fields.by[key] then
      fail("%s has no field %s", name, key)
    end
  end
  for _, field in ipairs(fields) do
    local value = message[field.name]
    if value ~= nil then
      local tag = varint(field.id << 3 | field.type.wire)
      local bytes = field.repeated and packed_list(field, value, tag) or
                      tag .. packed(field, value)
      if not field.plain or bytes:find("[^\0]", #tag + 1) then
        parts[#parts + 1] = bytes
      end
      if field.oneof and chosen[field.oneof] then
        fail("%s cannot have both %s and %s", name, chosen[field.oneof], field.name)
      end
      chosen[field.oneof or 0] = field.name
    end
  end
  return table.concat(parts)
end

local function checked(convert, kind)
  return function(name, value)
    if type(value) ~= kind then
      fail("found %s, expected the name of a message and a %s", type(value), kind)
    end
    return convert(name, value)
  end
end

return {declare = declare, decode = checked(decode, "string"),
        encode = checked(encode, "table")}
