-- SPDX-License-Identifier: Apache-2.0
-- A connection to PostgreSQL for one task: version 3 of its protocol, with simple queries
-- and without passwords. If it breaks, an error with "timeout:" is raised.
local VERSION, LIMIT = 3 << 16, "1 s"

local Connection = {}
Connection.__index = Connection

function Connection:lose(why)
  self.stream:close()
  self.lost = true
  error("timeout: " .. why)
end

function Connection:send(kind, body)
  self.stream:write(kind .. string.pack(">i4", #body + 4) .. body)
end

function Connection:read(size)
  if size == 0 then return "" end
  local bytes, why = self.stream:read(size, LIMIT)
  return bytes or self:lose(why)
end

-- Reads until the server is ready again. A server that ends the session never is.
function Connection:result()
  local rows, refusal = {}, nil
  while true do
    local kind, size = string.unpack(">c1i4", self:read(5))
    local body = self:read(size - 4)
    if kind == "D" then
      rows[#rows + 1] = string.unpack(">s4", body, 3)
    elseif kind == "E" then
      rows, refusal = nil, body:match("\0C(%w+)") .. " " .. body:match("\0M([^\0]*)")
    elseif kind == "Z" then
      return rows, refusal
    end
  end
end

-- Returns the first column of all rows, which must not be NULL. After an error, returns
-- nil and a text that begins with the SQLSTATE.
function Connection:query(sql)
  self:send("Q", sql .. "\0")
  return self:result()
end

return function(address, user)
  local stream = connect(address, LIMIT) or error("failed: no connection")
  local connection = setmetatable({stream = stream}, Connection)
  connection:send("", string.pack(">i4zzx", VERSION, "user", user))
  assert(connection:result())
  return connection
end
