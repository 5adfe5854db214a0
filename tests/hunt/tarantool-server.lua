-- SPDX-License-Identifier: Apache-2.0
-- Runs in Tarantool, and serves the client lines.lua.
-- luacheck: read globals box os
local json, log, socket = require "json", require "log", require "socket"
local mode, first = os.getenv("MODE"), os.getenv("NODE") == "1"
local function setting(name) return tonumber(os.getenv(name)) end

box.cfg{listen = 3301, replication = {"n1:3301", "n2:3301", "n3:3301"}, read_only = not first,
        wal_mode = "fsync", feedback_enabled = false, memtx_memory = 2 ^ 25, vinyl_memory = setting("VINYL_MEMORY"),
        wal_max_size = setting("WAL_SIZE"), checkpoint_interval = setting("CHECKPOINT_S"),
        checkpoint_count = setting("CHECKPOINTS"), replication_timeout = setting("HEARTBEAT_S"),
        replication_connect_timeout = 5, replication_connect_quorum = 2, -- By default, a start may wait 30 s.
        replication_synchro_quorum = 2, replication_synchro_timeout = setting("SYNCHRO_S"), vinyl_write_threads = 2}
if first then
  box.once("schema", function()
    local options = {engine = os.getenv("ENGINE"), is_sync = mode == "synchronous"}
    box.schema.user.grant("guest", "replication")
    box.schema.space.create("lists", options):create_index("key")
    box.schema.space.create("rows", options):create_index("key", {parts = {1, "string"}})
    box.space.rows:create_index("value", {parts = {2, "unsigned"}, unique = false})
  end)
end
box.cfg{read_only = not first and mode ~= "masters"}

local verbs = {}
function verbs.transact(steps)
  local lists = {}
  for index, step in ipairs(steps) do
    lists[index] = (box.space.lists:get(step[2]) or {0, {}})[2]
    if step[1] == "append" then table.insert(lists[index], step[3]) end
    box.space.lists:replace{step[2], lists[index]} -- A read without a write may see uncommitted data.
  end
  return lists
end
function verbs.replace(row) box.space.rows:replace(row) end
function verbs.upsert(row) box.space.rows:upsert(row, {{"=", 2, row[2]}}) end
function verbs.delete(row) box.space.rows:delete(row[1]) end
function verbs.select(index) return box.space.rows.index[index]:select() end
function verbs.lists() return box.space.lists:select() end

socket.tcp_server("0.0.0.0", 7000, function(client)
  local verb, text = (client:read("\n") or ""):match("(%a+) (.*)\n")
  if not verb then return end
  local good, result = pcall(box.atomic, verbs[verb], json.decode(text))
  local refused = not good and result.code == box.error.READONLY
  if not good and not refused then log.warn("%s %s: %s", verb, text, result) end
  client:write((good and "ok " .. json.encode(result or 0) or
                (refused and "failed: " or "timeout: ") .. tostring(result)) .. "\n")
end)
log.info("serving clients: %s, %s", mode, os.getenv("ENGINE"))
