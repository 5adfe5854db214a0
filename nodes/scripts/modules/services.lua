-- SPDX-License-Identifier: Apache-2.0
-- Calls to declared services. The node converts their JSON, so this module knows
-- no service. Any name that is not one of its functions stands for a service.
local call = require("seedbed.calls").declared
local core = require "seedbed.core"
local json = require "json"

local services = {}

local NOTHING = {}
local OPTIONS = {node = true, stale = true, wait = true, limit = true, tenant = true}
local WAIT_MAX = core.duration("1 min") -- of one request for events

-- The node of a client with `on`, or 0.
local home = 0
if (core.host.on_count or 0) > 0 then
  home = core.host.on_first + (me.index - 1) % core.host.on_count
  home = home <= core.node_count and home or 0
end

local function check_options(options)
  if type(options) ~= "table" then
    error(("found %s, expected a table of options"):format(tostring(options)), 0)
  end
  for key in next, options do
    if not OPTIONS[key] then
      error(("found the option %s, expected node, stale, wait, limit or tenant")
              :format(tostring(key)), 0)
    end
  end
  local node = options.node
  if node and not (math.type(node) == "integer" and node >= 1 and
                     node <= core.node_count) then
    error(("found the node %s, expected 1 to %d"):format(tostring(node),
                                                         core.node_count), 0)
  end
  return options
end

-- Returns as service_calls.h says.
local function ask(name, request, options, cast, refusable)
  options = options and check_options(options) or NOTHING
  return call(name, request == nil and "{}" or json.encode(request),
              options.tenant or "", options.node == nil and home or options.node or 0,
              options.stale, options.wait or 0, options.limit, cast, refusable)
end

local function fail(name, ok, reason)
  error(("services (%s): %s%s"):format(name, ok == false and "failed: " or "", reason), 0)
end

function services.call(name, request, options)
  local ok, value = ask(name, request, options)
  if not ok then fail(name, ok, value) end
  return json.decode(value)
end

function services.cast(name, request, options)
  pcall(ask, name, request, options, true)
end

local names = {} -- by the function of an operation

function services.refusal(operation, request, options)
  local name = names[operation] or operation
  local ok, value = ask(name, request, options, false, true)
  if ok == nil then fail(name, ok, value) end
  if ok then return nil, json.decode(value) end
  return value:match("^(.-): (.*)$")
end

function services.random_calls(options)
  return require("seedbed.random_calls")(options)
end

-- Events -----------------------------------------------------------------------

local Feed = {__name = "events", __index = {}}

function services.watch(pattern, options)
  local own = {}
  for key, value in pairs(options or NOTHING) do
    own[key] = value
  end
  local after = own.after
  own.after, own.wait = nil, nil
  after = after or services.call("cluster.position", nil, own).after
  return setmetatable({pattern = pattern, options = own, after = after,
                       events = NOTHING, taken = 0}, Feed)
end

-- An answer is dropped if another task has got one meanwhile.
local function fetch(feed, wait, limit)
  local after, own = feed.after, feed.options
  local ok, value = ask("cluster.watch", {pattern = feed.pattern, after = after},
                        {node = own.node, stale = own.stale, tenant = own.tenant,
                         wait = wait, limit = limit})
  if ok and feed.after == after then
    local watched = json.decode(value)
    feed.events, feed.taken, feed.after = watched.events, 0, watched.after
  elseif not ok and not value:find("^timeout: ") then
    fail("cluster.watch", ok, value)
  end
end

function Feed.__index.next(self, limit)
  local deadline = limit and core.now() + core.duration(limit)
  local asked = false
  while self.taken == #self.events do
    local left = deadline and deadline - core.now() or WAIT_MAX
    if asked and left <= 0 then
      return nil, "timeout"
    end
    fetch(self, math.min(left, WAIT_MAX), self.options.limit)
    asked = true
  end
  self.taken = self.taken + 1
  return self.events[self.taken]
end

-- Services and their operations ------------------------------------------------

-- Returns a table that makes each of its values when it is first used.
local function on_demand(fields, make)
  return setmetatable(fields, {__index = function(self, key)
    self[key] = make(tostring(key))
    return self[key]
  end})
end

return on_demand(services, function(service)
  return on_demand({}, function(operation)
    local name = service .. "." .. operation
    local function run(request, options)
      return services.call(name, request, options)
    end
    names[run] = name
    return run
  end)
end)
