-- SPDX-License-Identifier: Apache-2.0
-- The functions of the script under `expect`. docs/simulate/scripts.md is their manual.
-- Returns those that script_observer.c calls.
local core = ...
local json = require "json"

local watched, invariants, endings, is_latest = {}, {}, {}, {}
local plain_ipairs = ipairs

local function expect(value, kind)
  if type(value) ~= kind then
    error(("found %s, expected a %s"):format(tostring(value), kind), 0)
  end
  return value
end

-- For each name of a fact, `fields` tells which of its fields have come. It is
-- false for a field that the observer has read, and that no fact had so far.
local function watch(name)
  if not watched[expect(name, "string")] then
    local fields = {}
    watched[name] = {latest = {}, fields = fields, notes = {__index = function(_, field)
      if type(field) == "string" and fields[field] == nil then
        fields[field] = false
      end
    end}}
    is_latest[watched[name].latest] = true
    core.watch(name)
  end
  return watched[name]
end

function on(name, handler)
  table.insert(watch(name), expect(handler, "function"))
end

-- ipairs() stops at the first node without a fact, and so would skip the others.
function ipairs(list)
  return (is_latest[list] and pairs or plain_ipairs)(list)
end

function latest(name)
  return watch(name).latest
end

-- A check fails as one of eventually() does.
local function judged(name, check)
  local place = core.place()
  expect(name, "string")
  expect(check, "function")
  return function()
    local results = table.pack(check())
    if results.n > 0 and not results[1] then
      error(("%s: not true: %s%s"):format(
        place, name, results[2] and ": " .. tostring(results[2]) or ""), 0)
    end
  end
end

function invariant(name, check)
  table.insert(invariants, judged(name, check))
end

function at_end(name, check)
  table.insert(endings, judged(name, check))
end

local traits = {better = "string", harm = "boolean", title = "string"}

local function state_metric(name, value, add, about)
  core.metric(name, value, add)
  -- Any other third argument may be a further result of a call, as of assert().
  if type(about) == "table" or about == "more" or about == "less" then
    for key, given in pairs(expect(about, "table")) do
      if type(given) ~= traits[key] then
        error(("metric '%s': found %s = %s, expected better or title with a string, or harm with a boolean")
              :format(name, tostring(key), tostring(given)), 0)
      end
    end
    core.metric(("%s %s %s"):format(name, about.harm and "harm" or about.better or
                                    about.harm == false and "safe" or "-", about.title or ""), 0, true)
  end
end

function metric(name, value, about)
  state_metric(name, value, false, about)
end

function count(name, amount, about)
  state_metric(name, amount or 1, true, about)
end

function print(...)
  local words = table.pack(...)
  for i = 1, words.n do
    words[i] = tostring(words[i])
  end
  core.tell(table.concat(words, " "))
end

now, duration, nodes, groups = core.now, core.duration, core.nodes, core.groups
excuse, excused, lacks_quorum = core.excuse, core.excused, core.lacks_quorum
math.random = nil

local function call_all(list, ...)
  for _, call in plain_ipairs(list) do
    call(...)
  end
end

return {
  fact = function(name, node, values)
    if type(values) == "string" then
      values = json.decode(values)
    end
    local watcher = watched[name]
    for field in pairs(values) do
      watcher.fields[field] = true
    end
    watcher.latest[node] = getmetatable(values) and values or setmetatable(values, watcher.notes)
    call_all(watched[name], values, node)
  end,
  settle = function() call_all(invariants) end,
  finish = function()
    call_all(invariants)
    call_all(endings)
    for name, watcher in pairs(watched) do
      for field, known in pairs(watcher.fields) do
        if not known then
          core.missed(name, field)
        end
      end
    end
  end,
}
