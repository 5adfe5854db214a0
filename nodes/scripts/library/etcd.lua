-- SPDX-License-Identifier: Apache-2.0
-- A driver of etcd's JSON gateway. Only `call`, `query` and `watch` have keys and values in Base64, like the gateway.
local bytes = require "seedbed.bytes"
local http = require "http"
local json = require "json"
local work = require "workload-steps"

local encode = bytes.base64
local function value_of(entry) return entry and bytes.from_base64(entry.value or "") end

local etcd = {}

-- Returns a client that asks this node or address, or by default any node.
function etcd.client(node)
  return setmetatable({node = node}, {__index = etcd})
end

function etcd:address()
  return tostring(self.node):find(":") and self.node or (self.node or choose(nodes)) .. ":2379"
end

-- Returns the answer and its revision. Raises an error with "failed:" if the request was
-- not sent. Any other error has "timeout:", because the request may still take effect.
function etcd:call(method, request, limit)
  local answer = http.post(self:address(), "/v3/" .. method, request, {limit = limit})
  if answer.status ~= 200 then
    error("timeout: " .. answer.body:gsub("failed:", "failed,"), 0)
  end
  return answer.json, tonumber((answer.json.result or answer.json).header.revision)
end

-- Like call, for a request that changes nothing. So every error has "failed:".
function etcd:query(method, request)
  return work.without_effect(self.call, self, method, request)
end

-- Calls f(value, revision) for each change of a key, from `revision` on or else from now on.
-- Returns when the connection has ended.
function etcd:watch(key, revision, f)
  local stream <close> = connect(self:address(), "1 s")
  if not stream then return end
  local body = json.encode{create_request = {key = key, start_revision = revision}}
  -- An answer in HTTP/1.0 has no chunks, so each message is one line.
  stream:write(("POST /v3/watch HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s"):format(#body, body))
  for line in function() return stream:read("line", "10 s") end do
    for _, event in ipairs(line:find('^{"result"') and json.decode(line).result.events or {}) do
      f(event.kv.value, tonumber(event.kv.mod_revision))
    end
  end
end

local function range(key) return {key = encode(key), serializable = work.flag("serializable")} end
local function entry_of(key, value) return {key = encode(key), value = encode(value)} end

function etcd:read(key) return value_of((self:query("kv/range", range(key)).kvs or {})[1]) end
function etcd:write(key, value) self:call("kv/put", entry_of(key, value)) end

function etcd:swap(key, old, new)
  local condition = old and {key = encode(key), target = "VALUE", value = encode(old)} or
                      {key = encode(key), target = "VERSION", version = 0}
  return self:call("kv/txn", {compare = {condition}, success = {{request_put = entry_of(key, new)}}}).succeeded == true
end

-- Writes only if none of the keys has changed since the read.
function etcd:update(keys, change)
  local reads, found, conditions, writes = {}, {}, {}, {}
  for index, key in ipairs(keys) do reads[index] = {request_range = range(key)} end
  for index, response in ipairs(self:query("kv/txn", {success = reads}).responses) do
    local key, entry = keys[index], (response.response_range.kvs or {})[1]
    found[key] = value_of(entry)
    conditions[index] = {key = encode(key), target = "MOD", mod_revision = entry and entry.mod_revision or 0}
  end
  for key, value in pairs(change(found)) do table.insert(writes, {request_put = entry_of(key, value)}) end
  assert(#writes == 0 or self:call("kv/txn", {compare = conditions, success = writes}).succeeded,
         "failed: a key has changed")
  return found
end

function etcd.store()
  local store = etcd.client(config.address and work.address())
  work.insist(store.read, store, "ready")
  return store
end

return work.with_history(etcd)
