-- SPDX-License-Identifier: Apache-2.0
-- A session of ZooKeeper, for one task. Each client keeps to one node. If the connection
-- breaks, the session is left to expire. Errors have "failed:" if the request was not
-- sent, and "timeout:" if it may have had an effect.
local CREATE, GET, SET, CHILDREN, SYNC, CLOSE = 1, 4, 5, 8, 9, -11
local REFUSALS = {[-101] = "no node", [-103] = "bad version", [-110] = "node exists"}
local OPEN_ACL = string.pack(">i4i4s4s4", 1, 31, "world", "anyone")
local ANY_VERSION, LIMIT, EXPIRY_MS = -1, "500 ms", 1000

local Session = {}
Session.__index = Session

function Session:disconnect()
  if self.stream then self.stream:close() end
  self.stream = nil
end

-- Returns the body of the reply, or nil and one of REFUSALS.
function Session:call(code, format, ...)
  assert(self.stream, "failed: the session has no connection")
  self.xid = self.xid + 1
  self.stream:send(string.pack(">i4i4" .. format, self.xid, code, ...))
  local reply, why = self.stream:receive(LIMIT)
  if reply then
    local xid, _, status, body = string.unpack(">i4i8i4", reply)
    assert(xid == self.xid, "ZooKeeper has answered another request")
    if status == 0 then return reply:sub(body) end
    if REFUSALS[status] then return nil, REFUSALS[status] end
    why = "error " .. status
  end
  self:disconnect()
  error("timeout: " .. why)
end

-- Returns the path of the new node. `flags` adds 1 for ephemeral and 2 for sequential.
function Session:create(path, data, flags)
  local reply = self:call(CREATE, "s4s4c" .. #OPEN_ACL .. "i4", path, data, OPEN_ACL, flags or 0)
  return reply and (string.unpack(">s4", reply))
end

-- Returns the data and the version, or nil if the node is missing.
function Session:get(path)
  local reply = self:call(GET, "s4B", path, 0)
  if not reply then return nil end
  local data, _, version = string.unpack(">s4c32i4", reply)
  return data, version
end

function Session:set(path, data, version)
  return self:call(SET, "s4s4i4", path, data, version or ANY_VERSION)
end

-- Ends the session and its ephemeral nodes, at the latest when it expires.
function Session:close()
  pcall(self.call, self, CLOSE, "")
  self:disconnect()
end

function Session:sync() return self:call(SYNC, "s4", "/") end

-- Returns the sorted names.
function Session:children(path)
  local reply, names = assert(self:call(CHILDREN, "s4B", path, 0)), {}
  local total, at = string.unpack(">i4", reply)
  for i = 1, total do
    names[i], at = string.unpack(">s4", reply, at)
  end
  table.sort(names)
  return names
end

-- Returns `session` if it is still connected, or else a new one.
return function(session)
  if session and session.stream then return session end
  local node = nodes[(me.index - 1) % #nodes + 1]
  local stream = connect(node .. ":2181", LIMIT) or error("failed: no connection")
  stream:send(string.pack(">i4i8i4i8s4B", 0, 0, EXPIRY_MS, 0, ("\0"):rep(16), 0))
  if not stream:receive(LIMIT) then
    stream:close()
    error("failed: no session")
  end
  return setmetatable({stream = stream, xid = 0}, Session)
end
