-- SPDX-License-Identifier: Apache-2.0
-- services.random_calls{}: a workload for any declared service. It knows no model. The
-- nodes check their own state, and this file checks pages, events and tenants' secrets.
local call = require("seedbed.calls").declared
local core = require "seedbed.core"
local json = require "json"
local Requests = require "seedbed.random_requests"

local PHASE = 200 -- calls with the same settings and weights
local PAGES_MAX = 12
local MS, KIB = 1000000, 1024
local DEFAULTS = {duration = "10 s", services = "all", tenants = 2, values = {}, settings = true, pages = true}
-- By the kind of a setting: the format, the values, and the divisor for the format.
local SETTINGS = {
  count = {"%d", {1, 2, 3, 10}}, size = {"%d B", {2 * KIB, 8 * KIB, 32 * KIB, 256 * KIB}},
  fraction = {"%.7f%%", {0, 1e7, 5e8, 1e9}, 1e7},
  duration = {"%d ns", {10 * MS, 100 * MS, 500 * MS, 2000 * MS}}}

-- Signatures leave out texts in quotes, so one mistake has one signature.
local function quoted(value) return ('"%.99s"'):format((tostring(value or "missing"):gsub('"', "'"))) end

-- Returns the answer and its place in the log; or nil, and the refusal if there is one.
local function ask(name, request, tenant, wait, stale)
  local text = json.encode(request)
  if #text > 512 * KIB then return end
  local ok, value, index = call(name, text, tenant, chance(0.2) and choose(nodes) or 0, stale, wait or 0,
                                nil, false, true)
  if ok == nil then return sleep("10 ms") end
  local owner = tenant ~= "" and Requests.foreign(value, tenant)
  if owner then error(("%s shows data of the tenant %s to %s: %s"):format(name, owner, tenant, quoted(value)), 0) end
  if ok then return json.decode(value), index end
  return nil, value
end

-- Pages ------------------------------------------------------------------------

local function field_of(declared, name)
  for _, field in ipairs(declared.fields) do
    if field.name == name or not name and field.repeated then return field end
  end
end

-- Returns how the answers of a query are split into pages, or nil.
local function find_paging(types, operation)
  local request, answer = types[operation.request_type], types[operation.answer_type]
  local after, list, limit = field_of(request, "after"), field_of(answer), field_of(request, "limit")
  local item = operation.query and after and list and types[list.type]
  local cursor = item and (field_of(answer, "after") or limit and item.fields[1])
  return cursor and cursor.type == after.type and
           {list = list.name, limit = limit, key = cursor.name, map = item.map, own = cursor.name == "after"} or nil
end

-- Returns the items of the first pages as texts, whether they are all, and their place in the
-- log. Returns nothing if a command came between two pages.
local function read_pages(operation, request, tenant, limit)
  local paging, items, place = operation.paging, {}, nil
  request.after, request.offset, request.limit = nil, nil, paging.limit and limit
  for _ = 1, PAGES_MAX do
    local answer, index = ask(operation.name, request, tenant)
    if not answer then break end
    if index ~= (place or index) then return end
    local before, after = #items, nil
    for key, item in pairs(answer[paging.list]) do
      items[#items + 1] = json.encode(paging.map and {[key] = item} or item)
      after = paging.map and key or type(item) == "table" and item[paging.key]
    end
    if paging.limit and #items - before > limit then
      error(("%s returns %d items for the limit %d"):format(operation.name, #items - before, limit), 0)
    end
    place, after = index, paging.own and answer.after or after
    if not after or after == "" or after == 0 or #items == before and after == request.after then
      return items, true, place
    elseif after == request.after or not paging.limit and before > 0 and items[before] == items[before + 1] then
      error(("%s repeats an item on the page after %s"):format(operation.name, quoted(request.after)), 0)
    end
    request.after = after
  end
  return items, false, place
end

local function check_pages(operation, model, tenant)
  local limit, request = math.random(3), {}
  for name, value in pairs(model) do request[name] = chance(0.3) and value or nil end -- Fewer filters give more pages.
  local small, small_ends, place = read_pages(operation, request, tenant, limit)
  if not (place and operation.paging.limit) then return end
  local large, large_ends, same = read_pages(operation, request, tenant, 50)
  if same ~= place then return end
  for i = 1, math.min(small_ends and #small + 1 or #small, large_ends and #large + 1 or #large) do
    if small[i] ~= large[i] then
      request.after, request.limit = nil, nil
      error(("%s has other items in pages of %d than of 50: item %d is %s, not %s, for %s")
              :format(operation.name, limit, i, quoted(small[i]), quoted(large[i]), quoted(json.encode(request))), 0)
    end
  end
  count("random_pages_compared", #small > limit and 1 or 0)
end

-- Events -----------------------------------------------------------------------

-- Reads the events after an id, of which none may be missing. Returns the id to go on with.
local function check_events(run, after, tenant, wait)
  local answer, refusal = ask("cluster.watch", {pattern = ">", after = after}, tenant, wait)
  if not answer then
    return (refusal and not refusal:find("^timeout") and ask("cluster.position", {}, "") or {}).after or after
  end
  local got = {}
  for _, event in ipairs(answer.events) do
    assert(tenant == "" or event.tenant == tenant, "cluster.watch shows an event of another tenant")
    got[event.id], run.owners[event.id] = true, event.tenant
    if wait and type(event.data) == "table" then run.requests:remember(event.data) end
  end
  for id = after + 1, answer.after do
    assert(got[id] or tenant ~= "" and run.owners[id] ~= tenant, "cluster.watch leaves out an event")
  end
  return answer.after
end

-- Calls ------------------------------------------------------------------------

local function draw_settings(settings)
  local config = {snapshot_threshold = choose{20, 100}}
  for _, setting in ipairs(settings) do
    local kind = SETTINGS[setting.kind]
    if setting.kind == "switch" then
      config[setting.name] = choose{"on", "off"}
    elseif kind and chance(setting.name == "cluster_memory" and 0.15 or 0.6) then
      local value = math.min(math.max(choose(kind[2]), setting.min), setting.max)
      config[setting.name] = kind[1]:format(kind[3] and value / kind[3] or value)
    end
  end
  fault{kind = "config", nodes = "all", config = config}
end

-- Returns operations, each as often as its weight. Most belong to `focus`. Some are left
-- out, so that rows can pile up (Groce et al., "Swarm Testing", ISSTA 2012).
local function draw_mix(operations, focus)
  local mix = {choose(operations)}
  for _, operation in ipairs(operations) do
    local weight = operation.service == focus and choose{0, 2, 4, 4, 12} * (operation.query and 1 or 2)
    for _ = 1, weight or chance(0.1) and 1 or 0 do mix[#mix + 1] = operation end
  end
  return mix
end

local function perform(run, operation, wait)
  local tenant = (operation.tenants and chance(0.75) or chance(0.01)) and choose(run.tenants) or ""
  local request = run.requests:make(operation.request_type, tenant, chance(0.25) and operation.worked or nil)
  local answer, refusal = ask(operation.name, request, tenant, wait, operation.query and chance(0.1))
  if answer then
    operation.worked, run.totals[operation.name] = request, run.totals[operation.name] + 1
    if not operation.query then run.requests:remember(request) end
    run.requests:remember(answer)
    if operation.paging and not wait then check_pages(operation, request, tenant) end
  end
  count(answer and "random_calls_ok" or "random_calls_refused", (answer or refusal) and 1 or 0)
end

local function demand(good, why) return good or core.refuse("random_calls: " .. why) end

local function read_options(given)
  local options = setmetatable({}, {__index = DEFAULTS})
  for key, value in pairs(given or {}) do
    if DEFAULTS[key] == nil or type(value) ~= type(DEFAULTS[key]) and key ~= "duration" then
      core.refuse(("random_calls: found %s = %s, expected duration, services (a text), tenants (a number), values " ..
                   "(a table), settings or pages (true or false)"):format(key, value))
    end
    options[key] = value
  end
  demand(options.tenants >= 0 and options.tenants <= 9, "tenants: expected 0 to 9")
  for name, list in pairs(options.values) do
    demand(type(list) == "table" and list[1] ~= nil, "values: expected a list for " .. name)
  end
  return options
end

local function new_run(options, description)
  local run = {requests = Requests.new(description.types, options.values), operations = {}, totals = {},
               tenants = {options.tenants == 0 and "" or nil}, firsts = {}, owners = {}, position = 0}
  local wanted, found = " " .. options.services .. " ", {all = true}
  for i = 1, options.tenants do run.tenants[i] = "t" .. i end
  for _, operation in ipairs(description.operations) do
    operation.service = operation.name:match("[^.]*")
    operation.paging = options.pages and find_paging(run.requests.types, operation)
    if wanted == " all " and operation.service ~= "cluster" or
      wanted:find(" " .. operation.service .. " ", 1, true) then
      run.operations[#run.operations + 1], run.totals[operation.name] = operation, 0
      run.firsts[#run.firsts + 1] = not found[operation.service] and operation or nil -- of each service
      found[operation.service] = true
    end
  end
  for name in wanted:gmatch("%S+") do demand(found[name], "the nodes have no service " .. name) end
  demand(run.operations[1], "found no operation to call")
  return run
end

return function(given)
  local options = read_options(given)
  local description, refusal
  repeat description, refusal = ask("cluster.describe", {details = true}, "") until description or refusal
  assert(description, "random_calls: the program does not describe its types; build it with this version of Seedbed")
  local run, tasks, focus = new_run(options, description), {}, nil
  local stop = now() + core.time_setting("random_calls: duration", options.duration)
  local watcher = background(function()
    while true do run.position = check_events(run, run.position, "", "1 s") end
  end)
  for _, name in ipairs{"calls_ok", "calls_refused", "pages_compared"} do count("random_" .. name, 0) end
  while now() < stop do
    if options.settings and me.index == 1 and not me.live then draw_settings(description.settings) end
    focus = chance(0.75) and focus or choose(chance(0.5) and run.operations or run.firsts).service
    run.requests:vary()
    local mix = draw_mix(run.operations, focus)
    for _ = 1, PHASE do
      if now() >= stop then break end
      if chance(0.1) then tasks[#tasks + 1] = spawn(perform, run, choose(mix), choose{0, 300 * MS}) end
      if chance(0.03) then check_events(run, math.max(run.position - math.random(40), 0), choose(run.tenants)) end
      if chance(0.02) then sleep("0..300 ms") end
      perform(run, choose(mix))
    end
  end
  for _, task in ipairs(tasks) do await(task) end
  cancel(watcher)
  local never = {}
  for name, total in pairs(run.totals) do never[#never + 1] = total == 0 and name or nil end
  if never[1] then print("random_calls: never succeeded: " .. table.concat(never, " ")) end
  return run.totals
end
