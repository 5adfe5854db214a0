-- SPDX-License-Identifier: Apache-2.0
-- The observer. Brokers must log the lines that a case expects, and no others.
local LEVELS = {[0] = "info", "warning", "error", "audit"}
local lines = {}

on("log", function(line)
  lines[#lines + 1] = LEVELS[line.level] .. ": " .. line.payload
end)

on("config", function(reload)
  if (reload.payload or "") ~= "" then
    lines[#lines + 1] = ("reload: %d changed, %d kept: %s"):format(reload.changed, reload.kept, reload.payload)
  end
end)

-- Long steps would hold up the heartbeats of Raft. Event 0 only reports a backlog.
local changes, reports = 0, 0
on("broker.group", function(group)
  changes, reports = changes + math.min(group.event, 1), reports + 1
end)
invariant("no step joins, leaves or deletes 600 groups, or works on 1000", function()
  local few = changes < 600 and reports < 1000
  changes, reports = 0, 0
  return few
end)

on("logged", function(wanted)
  local others = {}
  for _, line in ipairs(lines) do
    if not line:find(wanted.pattern) then others[#others + 1] = line end
  end
  if wanted.times ~= "any" and #lines - #others ~= wanted.times then
    error(("%s: expected %d lines like '%s' in: %s"):format(
      wanted.case, wanted.times, wanted.pattern, table.concat(lines, " | ")))
  end
  lines = others
end)

if #nodes > 1 then
  local recovered, installed = {}, {}
  on("node.start", function(_, node) recovered[node] = false end)
  on("raft.recover", function(_, node) recovered[node] = true end)
  on("raft.restore", function(_, node) installed[node] = recovered[node] end)
  on("ready", function(_, node) assert(recovered[node], "the node is ready before it has read its log") end)

  -- A case says that a node has installed a snapshot, or whether the state has changed between two of its own.
  local snapshots, before = latest("raft.snapshot"), {index = 0}
  on("snapshot", function(wanted)
    if wanted.installed then
      assert(installed[wanted.node], "the node has installed no snapshot")
      installed = {}
      return
    end
    local last = snapshots[wanted.node]
    assert(last.index > before.index, "the node has taken no new snapshot")
    assert(wanted.changed == nil or wanted.changed == (last.digest ~= before.digest),
           wanted.changed and "two states have the same digest" or "one state has two digests")
    before = last
  end)
end
