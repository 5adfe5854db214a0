-- SPDX-License-Identifier: Apache-2.0
local json = require "json"
local services = require "services"
local tour = require "tour"
local call, like = tour.caller("config"), tour.like

for _, name in ipairs{"get", "history", "update"} do call(name, {path = "a"}, "path_not_found") end
for _, path in ipairs{"", "a.", ".a", "a..b", "a.*", "a.>", "a b", tour.TOO_LONG} do
  call("define", {path = path, value = 1}, "invalid")
end
call("define", {path = "a"}, "invalid: a: found nothing, expected a value")
call("define", {path = "a", value = json.null}, "invalid: a: found null, expected a value")
call("define", {path = "a", value = 1, range = {min = 2, max = 1}}, "invalid: a: the min of the range is above its max")

local rule = {path = "a", value = 1, updatable = true, range = {min = -2, max = 5}}
call("define", rule, {value = 1, standard = 1, version = 1, changes = 1, range = rule.range}, "updated")
call("define", {path = "a.b", value = 7, range = {min = 7, max = 7}}, {version = 2}, "updated")
call("define", {path = "a-b_c", value = "x", updatable = true, choices = {"x", "y"}}, {}, "updated")
call("define", {path = "b", value = true, updatable = true}, {range = tour.absent}, "updated")
call("update", {path = "a.b", value = 7}, "config_update_forbidden")
for _, value in ipairs{-3, 6, 1.5, "1", true, {1}, {a = 1}} do
  call("update", {path = "a", value = value}, "invalid")
end
call("update", {path = "b", value = 1}, "invalid: b: found 1, expected a boolean")
call("update", {path = "a-b_c", value = "z"}, "invalid")
call("update", {path = "a", value = 2, version = 2}, "conflict")

local changed = tour.waits("config.changed", {path = "a", version = 2})
call("update", {path = "a-b_c", value = "y"}, {value = "y"}, "updated")
call("update", {path = "a", value = -2, version = 1}, {value = -2, standard = 1, version = 6}, "updated")
like(tour.events[1].data, {path = "a", value = -2, version = 6, time = tour.events[1].time})
changed{entries = {{path = "a", value = -2}}}
call("changed", {version = 4}, {entries = {{version = 5}, {version = 6}}})
call("list", {path = "a"}, {entries = {{path = "a"}, {path = "a.b"}}, after = ""})
call("updatable", {}, {entries = {{path = "a"}, {path = "a-b_c"}, {path = "b"}}})

-- An updated value outlasts a new default if the new rules allow it. An old default does not.
rule.value = 3
call("define", rule, {value = -2, standard = 3, changes = 3}, "updated")
call("history", {path = "a"}, {changes = {{version = 1}, {version = 6}, {version = 7}}})
rule.range.min = 0
call("define", rule, {value = 3}, "updated")
rule.value = 4
call("define", rule, {value = 4}, "updated")
call("history", {path = "a"}, {changes = {{value = -2}, {value = 3}, {value = 4}}})
call("history", {path = "a", version = 8}, {changes = {{version = 9}}})
call("update", {path = "a", value = 5}, {}, "updated")
call("define", {path = "a", value = 4}, {value = 5, updatable = false}, "updated")
call("reset", {path = "a"}, {entries = {{path = "a", value = 4}}}, "updated")
call("get", {path = "a-b_c"}, {value = "y"})
call("reset", {}, {entries = {{value = "x"}}}, "updated")
like(services.telemetry.metrics{prefix = "config"}.series, {{name = "config.updated", value = 13}})

-- A page ends at 256 KiB.
for i, size in ipairs{70000, 70000, 1} do services.config.define{path = "big." .. i, value = ("x"):rep(size)} end
tour.skip_events()
local after = call("list", {path = "big"}, {entries = {{path = "big.1"}}}).after
call("list", {path = "big", after = after}, {entries = {{path = "big.2"}, {path = "big.3"}}, after = ""})
call("changed", {path = "big"}, {entries = {{path = "big.1"}}})
tour.finish()
