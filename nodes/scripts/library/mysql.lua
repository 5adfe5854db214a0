-- SPDX-License-Identifier: Apache-2.0
-- A driver of MySQL and MariaDB: version 4.1 of their protocol, with text queries.
local bytes = require "seedbed.bytes"

local mysql = {port = 3306, user = "root",
               upsert = "INSERT INTO seedbed VALUES (%s, %s) ON DUPLICATE KEY UPDATE v = ",
               insert_if_missing = "INSERT IGNORE INTO seedbed VALUES (%s, %s)"}
local OK, MORE, NULL, EOF, ERROR, UTF8MB4 = 0, 1, 251, 254, 255, 45
-- The flags ask for version 4.1, a database, plugins for the login, and counts of matched rather than changed rows.
local CAPABILITIES, NATIVE = 0x8a20b, "mysql_native_password"
local STATES = {[1130] = "28000"} -- A refusal of the client's host has no SQLSTATE of its own.

-- Sends `body` if it is given, and returns the next packet.
local function packet(connection, body)
  if body then connection.stream:write(("<I3B"):pack(#body, connection.sequence + 1) .. body) end
  local size
  size, connection.sequence = ("<I3B"):unpack(connection:read(4))
  assert(size < 0xffffff, "found a row of 16 MiB or more, expected a smaller one")
  return connection:read(size)
end

local function refusal(reply)
  local code, state = ("<xI2"):unpack(reply), reply:match("^...#(.....)")
  return nil, ("%s %s (error %d)"):format(state or STATES[code] or "HY000", reply:sub(state and 10 or 4), code)
end

-- Unpacks a length-encoded integer (kind "I") or string (kind "s").
local function take(kind, reply, at)
  if reply:byte(at) == NULL then return false, at + 1 end
  local size = ({2, 3, 8})[reply:byte(at) - NULL]
  return ("<" .. kind .. (size or 1)):unpack(reply, size and at + 1 or at)
end

local function proof(plugin, password, nonce)
  assert(plugin == NATIVE or plugin == "caching_sha2_password",
         ("the server asks for %s, expected %s or caching_sha2_password"):format(plugin, NATIVE))
  local function hash(text) return bytes.hash(plugin == NATIVE and "sha1" or "sha256", text) end
  local stored = hash(hash(password))
  if password == "" then return "" end
  return bytes.xor(hash(password), hash(plugin == NATIVE and nonce .. stored or stored .. nonce))
end

function mysql.log_in(connection, user, password, database)
  local reply = packet(connection)
  if reply:byte() == ERROR then return refusal(reply) end
  local _, _, head, _, tail = ("<xzI4c8c19c12"):unpack(reply)
  local nonce, plugin = head .. tail, NATIVE
  reply = packet(connection, ("<I4I4Bc23zs1zz"):pack(CAPABILITIES, 1 << 24, UTF8MB4, "", user,
                                                     proof(plugin, password, nonce), database or "", plugin))
  if reply:byte() == EOF then -- The account has another plugin.
    plugin, nonce = reply:match("^.([^\0]*)\0(.-)\0?$")
    reply = packet(connection, proof(plugin, password, nonce))
  end
  if reply == "\1\4" then -- The password is not in the server's cache. "\2" asks for its public key.
    reply = packet(connection, "\2")
    if reply:byte() == ERROR then return refusal(reply) end
    reply = packet(connection, require "rsa-oaep" (reply, bytes.xor(password .. "\0", nonce)))
  elseif reply:byte() == MORE then
    reply = packet(connection)
  end
  if reply:byte() ~= OK then return refusal(reply) end
  return true
end

function mysql.query(connection, statement)
  connection.sequence = -1
  local reply, rows, parts = packet(connection, "\3" .. statement), {count = 0}, 0
  if reply:byte() == OK then return {count = take("I", reply, 2)} end
  while reply:byte() ~= ERROR do -- EOF ends the columns, and then the rows.
    if reply:byte() == EOF then
      parts = parts + 1
      if parts == 2 then return rows end
    elseif parts == 1 then
      local row, at = {}, 1
      while at <= #reply do row[#row + 1], at = take("s", reply, at) end
      rows[#rows + 1], rows.count = row, #rows + 1
    end
    reply = packet(connection)
  end
  return refusal(reply)
end

-- The meaning of a backslash depends on sql_mode, so such a text is written in hexadecimal.
function mysql.quote(text)
  return text:find("['\\]") and "_utf8mb4 X'" .. bytes.hex(text) .. "'" or "'" .. text .. "'"
end

function mysql.begin(query, level)
  query("SET SESSION TRANSACTION ISOLATION LEVEL " .. level)
  query("BEGIN")
end

return require("sql-store").driver(mysql)
