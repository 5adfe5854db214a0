-- SPDX-License-Identifier: Apache-2.0
-- What the drivers of PostgreSQL and MySQL share: a connection's stream, and a store in the table `seedbed`.
local work = require "workload-steps"

local LIMIT = require("seedbed.core").host.timeout or "1 s"
local sql, Connection = {}, {}
local LEVELS = {["read uncommitted"] = true, ["read committed"] = true, ["repeatable read"] = true, serializable = true}

local function isolation()
  local level = tostring(config.isolation or "serializable"):gsub("-", " ")
  return LEVELS[level:lower()] and level or
    work.refuse("isolation", "read-uncommitted, read-committed, repeatable-read or serializable")
end

function Connection:close() self.stream:close() end

function Connection:read(size)
  local bytes, why = self.stream:read(size, LIMIT)
  if not bytes then self:close() end
  return bytes or error(("timeout: no answer from %s (%s)"):format(self.address, why), 0)
end

-- No fault explains these classes of SQLSTATE: a wrong login, database or statement, and damaged data.
-- 42P07 and 42710 only mean that two clients create the table at once.
local function raise(why, outcome)
  local wrong = ({["28"] = true, ["3D"] = true, ["42"] = true})[why:sub(1, 2)] or why:find("^XX00[12]")
  wrong = wrong and not why:find("^42P07") and not why:find("^42710")
  error((wrong and "the server answers " or outcome) .. why:gsub(":", ","), 0)
end

local function open(dialect, address, login)
  local stream, why = connect(address, LIMIT)
  assert(stream, ("failed: no connection to %s (%s)"):format(address, why))
  local connection = setmetatable({stream = stream, address = address, query = dialect.query},
                                  {__index = Connection, __close = Connection.close})
  local good, refusal = work.without_effect(dialect.log_in, connection, login.user or dialect.user,
                                            tostring(login.password or ""), login.database)
  if not good then connection:close() end
  return good and connection or raise(refusal, "failed: ")
end

local function new_store(dialect)
  local store, connection = {consistency = "serializable,strong-snapshot-isolation"}, nil
  local function query(statement, ...)
    local words = {...}
    for index, word in ipairs(words) do words[index] = dialect.quote(tostring(word)) end
    local rows, why = connection:query(statement:format(table.unpack(words)))
    -- Only a serialization failure or a deadlock proves that a COMMIT has had no effect.
    return rows or raise(why, (why:find("^40001") or why:find("^40P01")) and "failed: " or "timeout: ")
  end
  -- Returns a method that calls f in a transaction.
  local function atomic(f)
    return function(_, ...)
      if not connection or connection.stream.state ~= "open" then
        if connection then connection:close() end
        connection = open(dialect, work.address(dialect.port), work.login())
      end
      local good, result = pcall(work.without_effect, function(...)
        dialect.begin(query, isolation())
        return f(...)
      end, ...)
      if not good and not pcall(query, "ROLLBACK") then connection:close() end
      if not good then error(result, 0) end
      query("COMMIT")
      return result
    end
  end
  local function read(key) return (query("SELECT v FROM seedbed WHERE k = %s", key)[1] or {})[1] end
  local function write(key, value) query(dialect.upsert .. "%s", key, value, value) end

  store.read, store.write = atomic(read), atomic(write)
  store.swap = atomic(function(key, old, new)
    return (old and query("UPDATE seedbed SET v = %s WHERE k = %s AND v = %s", new, key, old) or
              query(dialect.insert_if_missing, key, new)).count == 1
  end)
  store.update = atomic(function(keys, change)
    local found = {}
    for _, key in ipairs(keys) do found[key] = read(key) end
    for key, value in pairs(change(found)) do write(key, value) end
    return found
  end)
  store.transact = atomic(function(steps)
    for _, step in ipairs(steps) do
      if step[1] == "r" then
        step[3] = work.numbers(read(step[2]))
      else
        query(dialect.upsert .. "CONCAT(seedbed.v, ' ', %s)", step[2], step[3], step[3])
      end
    end
  end)
  work.insist(atomic(query), store, "CREATE TABLE IF NOT EXISTS seedbed (k varchar(100) PRIMARY KEY, v text)")
  return work.with_history(store)
end

-- Returns the module of a driver. postgres.lua shows the fields of `dialect`.
function sql.driver(dialect)
  return {connect = function(address, login) return open(dialect, address, login or {}) end,
          store = function() return new_store(dialect) end, quote = dialect.quote}
end

return sql
