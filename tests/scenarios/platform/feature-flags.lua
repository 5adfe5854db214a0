-- SPDX-License-Identifier: Apache-2.0
local app = require "app"
local services = require "services"
local settings = services.config

local FLAGS = {"features.new_dashboard", "features.beta_analytics", "features.advanced_search",
               "features.dark_mode", "features.real_time_chat"}
local written, read = {}, {} -- entries: by their version, and as a list

app.connected()
settings.define{path = "app.name", value = "shop"}
for _, flag in ipairs(FLAGS) do settings.define{path = flag, value = true, updatable = true} end
assert(services.refusal(settings.update, {path = "app.name", value = "other"}) ==
         "config_update_forbidden")

local updatable = settings.updatable().entries
assert(#updatable == 5)
for _, flag in ipairs(updatable) do
  local version = settings.update{path = flag.path, value = false}.version
  written[version] = {path = flag.path, value = false}
end

local function writer()
  for _ = 1, 25 do
    local change = {path = choose(FLAGS), value = chance("50%")}
    local version = settings.update(change).version
    written[version] = change
    count("updates")
    sleep("1..50 ms")
    local entry = settings.get{path = change.path}
    assert(entry.version >= version, "a writer has read a value from before its update")
    count(entry.version == version and "own_value_read" or "later_value_read")
    read[#read + 1] = entry
  end
end

local function reader()
  local began = now()
  for _ = 1, 100 do
    local entry = settings.get{path = choose(FLAGS)}
    read[#read + 1] = entry
    count("reads")
  end
  return now() - began
end

local began = now()
local writers, readers = spawn(app.parallel, 20, writer), spawn(app.parallel, 10, reader)
await(writers, "30 s")
metric("average_read_ns", await(readers, "30 s") / 1000)

-- Each read has returned what the update with its version wrote.
assert(#read == 1500)
for _, entry in ipairs(read) do
  assert(written[entry.version].path == entry.path and written[entry.version].value == entry.value)
end
metric("elapsed_ns", now() - began)
