-- SPDX-License-Identifier: Apache-2.0
-- Asks each replica for its own rows, until all agree. store:list(node) returns a list of strings.
local client = require "seedbed.client"
local core = require "seedbed.core"
local work = require "workload-steps"

local PAUSE, ROWS_SHOWN = duration("500 ms"), 5

local function doubt(why) core.probe("script", why, 0, client.VERDICT) end
local function cut(row) return row:sub(1, 200) end

-- Returns nil if the replicas `a` and `b` have equal rows. Otherwise returns a message and the rows that differ.
local function difference(rows, a, b)
  local first = 1
  while rows[a][first] and rows[a][first] == rows[b][first] do first = first + 1 end
  if rows[a][first] == rows[b][first] then return nil end
  local lines = {}
  for node, other in pairs{[a] = b, [b] = a} do
    local has, most = {}, #lines + 1 + ROWS_SHOWN
    for _, row in ipairs(rows[other]) do has[row] = true end
    lines[#lines + 1] =
      ("n%d has %d rows; row %d: %s"):format(node, #rows[node], first, cut(rows[node][first] or "none"))
    for _, row in ipairs(rows[node]) do
      if not has[row] and #lines < most then lines[#lines + 1] = ("only on n%d: %s"):format(node, cut(row)) end
    end
  end
  return "the replicas differ in their rows, or in the order of them", lines
end

-- Returns the rows by node, and why the first node without rows has none.
local function read_all(store)
  local tasks, rows, silent = {}, {}, nil
  for index, node in ipairs(nodes) do tasks[index] = spawn(work.try, store.list, store, node) end
  for index, node in ipairs(nodes) do
    local good, result = await(tasks[index])
    if good and config.sort then table.sort(result) end
    if good then rows[node] = result else silent = silent or {("n%d: %s"):format(node, result)} end
  end
  return rows, silent
end

-- judge(rows by node) is optional. If the rows are wrong, it returns a message, lines of detail, and
-- true if waiting cannot help. Only time without a fault and without a change uses up config.patience.
return function(store, judge)
  if #nodes < 2 and not judge then return doubt("nothing was compared: there is only one replica") end
  local patience, known, changed_at, changes = duration(config.patience or "20 s"), {}, now(), 0
  while true do
    local rows, silent = read_all(store)
    local total, changed, why, lines, final, first = 0, false, nil, nil, nil, nil
    for node, list in pairs(rows) do
      local text = table.concat(list, "\n")
      changed, known[node], total = changed or text ~= known[node], text, total + #list
      first = first or node
      if not why then why, lines = difference(rows, first, node) end
    end
    if judge then
      local wrong, details, certain = judge(rows)
      if wrong and (certain or not why) then why, lines, final = wrong, details, certain end
    end
    if silent and not why then why, lines = "a replica does not answer", silent end
    if not why and total > 0 then return count("rows_compared", total) end

    if changed then changed_at, changes = now(), changes + 1 end
    local late = now() - changed_at >= patience
    if late and total == 0 and not judge then
      return doubt("nothing was compared: " .. (silent and silent[1] or "config.list finds no row on any replica"))
    elseif final then
      return core.probe("script", why .. "\n" .. table.concat(lines, "\n"), 2, client.VERDICT)
    elseif late then
      core.probe("script", why .. "\n" .. table.concat(lines, "\n"), 2, client.VERDICT, patience)
    elseif changes > 10 + patience // PAUSE then
      return doubt("the rows keep changing; end the writers first, and list only the data")
    end
    sleep(PAUSE)
  end
end
