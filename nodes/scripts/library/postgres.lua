-- SPDX-License-Identifier: Apache-2.0
-- A driver of PostgreSQL: version 3 of its protocol, with simple queries.
local bytes = require "seedbed.bytes"

local postgres = {port = 5432, user = "postgres",
                  upsert = "INSERT INTO seedbed VALUES (%s, %s) ON CONFLICT (k) DO UPDATE SET v = ",
                  insert_if_missing = "INSERT INTO seedbed VALUES (%s, %s) ON CONFLICT DO NOTHING"}
local CLEAR_TEXT, MD5, SASL, SASL_CONTINUE, SASL_FINAL = 3, 5, 10, 11, 12
local salted = {} -- SCRAM's keys, which are expensive, by rounds, salt and password

local function put(connection, kind, body) connection.stream:write(kind .. (">i4"):pack(#body + 4) .. body) end
local function md5(text) return bytes.hex(bytes.hash("md5", text)) end

-- Returns the client's last message of SCRAM-SHA-256 (RFC 5802, section 3).
local function scram(password, first, challenge)
  local nonce, salt, rounds = challenge:match("^r=([^,]+),s=([^,]+),i=(%d+)")
  local name, last = rounds .. "," .. salt .. "," .. password, "c=biws,r=" .. nonce
  local block = bytes.from_base64(salt) .. "\0\0\0\1"
  for _ = 1, salted[name] and 0 or tonumber(rounds) do
    block = bytes.hash("sha256", block, password)
    salted[name] = bytes.xor(block, salted[name] or "\0")
  end
  local key = bytes.hash("sha256", "Client Key", salted[name])
  local signature = bytes.hash("sha256", first .. "," .. challenge .. "," .. last, bytes.hash("sha256", key))
  return last .. ",p=" .. bytes.base64(bytes.xor(key, signature))
end

-- Reads until the server is ready again, or refuses the login. `authenticate` is given only for a login.
local function result(connection, authenticate)
  local rows, refusal = {}, nil
  repeat
    local kind, size = (">c1I4"):unpack(connection:read(5))
    local body = connection:read(size - 4)
    if kind == "D" then
      local row, at = {}, 3
      for column = 1, (">i2"):unpack(body) do
        row[column], at = false, at + 4
        if body:byte(at - 4) ~= 255 then row[column], at = (">s4"):unpack(body, at - 4) end
      end
      rows[#rows + 1] = row
    elseif kind == "C" then
      rows.count = tonumber(body:match("(%d+)\0")) or 0
    elseif kind == "R" then
      authenticate((">i4"):unpack(body), body:sub(5))
    elseif kind == "E" then
      rows, refusal = nil, body:match("\0C(%w+)") .. " " .. body:match("\0M([^\0]*)")
    end
  until kind == "Z" or refusal and authenticate
  return rows, refusal
end

function postgres.log_in(connection, user, password, database)
  local first = "n=,r=" .. math.random(1 << 62)
  put(connection, "", (">i4zzzzx"):pack(3 << 16, "user", user, "database", database or user))
  return result(connection, function(method, data)
    if method == 0 or method == SASL_FINAL then return end
    put(connection, "p", method == CLEAR_TEXT and password .. "\0" or
                         method == MD5 and "md5" .. md5(md5(password .. user) .. data) .. "\0" or
                         method == SASL and (">zs4"):pack("SCRAM-SHA-256", "n,," .. first) or
                         method == SASL_CONTINUE and scram(password, first, data) or
                         error("the server asks for a login other than scram-sha-256, md5 or password"))
  end)
end

function postgres.query(connection, statement)
  put(connection, "Q", ("z"):pack(statement))
  return result(connection)
end

function postgres.quote(text) return "E'" .. text:gsub("['\\]", "%0%0") .. "'" end
function postgres.begin(query, level) query("BEGIN ISOLATION LEVEL " .. level) end

return require("sql-store").driver(postgres)
