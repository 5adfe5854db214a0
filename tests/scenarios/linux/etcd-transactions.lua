-- SPDX-License-Identifier: Apache-2.0
-- etcd cannot append. So a transaction reads its lists, and then writes them on the
-- condition that none has changed. A list is stored as eight digits for each number.
local etcd = require("etcd").client()

local function name_of(step) return ("list%04d"):format(step[2]) end

local function transact(_, steps)
  local reads, found, changed, conditions, writes = {}, {}, {}, {}, {}
  for index, step in ipairs(steps) do
    reads[index] = {request_range = {key = name_of(step), serializable = config.serializable}}
  end
  for _, response in ipairs(etcd:query("kv/txn", {success = reads}).responses) do
    for _, entry in ipairs(response.response_range.kvs or {}) do found[entry.key] = entry end
  end
  for _, step in ipairs(steps) do
    local key = name_of(step)
    local entry = found[key] or {value = "", mod_revision = 0}
    local list = changed[key] or entry.value
    if step[1] == "append" then
      changed[key] = ("%s%08d"):format(list, step[3])
    else
      step[3] = {}
      for digits in list:gmatch(("%d"):rep(8)) do table.insert(step[3], tonumber(digits)) end
    end
    table.insert(conditions, {key = key, target = "MOD", mod_revision = entry.mod_revision})
  end
  for key, list in pairs(changed) do
    table.insert(writes, {request_put = {key = key, value = list}})
  end
  assert(#writes == 0 or etcd:call("kv/txn", {compare = conditions, success = writes}).succeeded,
         "failed: a list has changed")
end

require "appends" {transact = transact}
