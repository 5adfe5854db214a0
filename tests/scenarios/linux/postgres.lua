-- SPDX-License-Identifier: Apache-2.0
-- Lists as rows of PostgreSQL, in transactions at the level config.isolation.
local open = require "postgres-wire"

local READ = "SELECT list FROM lists WHERE key = %d"
local APPEND = "INSERT INTO lists VALUES (%d, ' %d') " ..
                 "ON CONFLICT (key) DO UPDATE SET list = lists.list || excluded.list"
local postgres, connection = {}, nil

-- Only a serialization failure and a deadlock are expected.
local function query(sql)
  local rows, why = connection:query(sql)
  if rows then return rows end
  assert(why:find("^40001") or why:find("^40P01"), why)
  assert(sql == "COMMIT" or connection:query("ROLLBACK"))
  error("failed: " .. why)
end

local function run(steps)
  if not connection or connection.lost then connection = open("n1:5432", "postgres") end
  query("BEGIN ISOLATION LEVEL " .. config.isolation:gsub("-", " "))
  for _, step in ipairs(steps) do
    if step[1] == "append" then
      query(APPEND:format(step[2], step[3]))
    else
      local list = query(READ:format(step[2]))[1] or ""
      step[3] = {}
      for number in list:gmatch("%d+") do table.insert(step[3], tonumber(number)) end
    end
  end
end

-- A transaction that has not got as far as COMMIT must have no effect.
function postgres.transact(_, steps)
  local good, why = pcall(run, steps)
  if not good then error(why:gsub("timeout:", "failed:"), 0) end
  query("COMMIT")
end

require "appends" (postgres)
