-- SPDX-License-Identifier: Apache-2.0
local json = require "json"
local services = require "services"
local tour = require "tour"
local call, like, events = tour.caller("events"), tour.like, services.events

call("stats", {}, {only = true, stored = 0})
call("store", {}, "invalid")
call("store", {type = "t", id = 1 << 52}, "invalid")
call("store_batch", {}, {ids = {}})
call("store", {type = "t", data = {a = 1}}, {ids = {1}})
call("store_batch", {events = {{type = "t"}, {type = "t", id = 1}}}, "conflict")
call("get", {id = 2}, "not_found")
call("store_batch", {events = {{type = "t", id = 9, parent_id = 1}, {type = "t", id = 5, parent_id = 5},
                               {type = "t", parent_id = 9, correlation_id = "own"}}}, {ids = {9, 5, 10}})
local first = call("get", {id = 1}, {data = {a = 1}})
assert(#first.correlation_id == 36 and first.correlation_id:find("^%x+%-%x+%-4%x+%-[89ab]%x+%-%x+$"))
assert(events.get{id = 5}.correlation_id ~= first.correlation_id)
call("chain", {id = 10}, {events = {first, {id = 9, correlation_id = first.correlation_id}, {correlation_id = "own"}}})
call("chain", {id = 5}, "too_large")
call("data", {correlation_id = first.correlation_id}, {data = {json.null, {a = 1}}})
call("stats", {}, {last_id = 10, stored = 4, kept = 4, evicted = 0, bytes = tour.between(4 * 280, 4 * 330)})
like(services.telemetry.metrics{prefix = "events"}.series, {{name = "events.stored", value = 4}})
call("query", {limit = 10001}, "invalid")
call("query", {after = 2}, "not_found")
sleep("4.9 s")
call("store_batch", {})
call("count", {limit = 10000}, {count = 4})
sleep("1.2 s")
call("count", {}, {count = 0})

-- Whichever index a query uses, it must return what a filter over all events does.
for _ = 1, 12 do
  sleep("10 ms")
  events.store_batch{events = tour.list(10, function()
    return {type = choose{"a", "ab"}, correlation_id = choose{"c", "d"},
            metadata = {x = choose{"1", "2"}, y = choose{"1", "2"}}}
  end)}
end
local all = call("query", {oldest_first = true, limit = 200},
                 {events = tour.list(120, function(i) return {id = 10 + i} end)}).events
call("count", {}, {count = 100})
like(all[120].created_at - all[1].created_at, tour.between(duration("110 ms"), duration("130 ms")))

local function matches(event, query)
  return (query.type or event.type) == event.type
    and (query.correlation_id or event.correlation_id) == event.correlation_id
    and (query.metadata.x or event.metadata.x) == event.metadata.x
    and (query.metadata.y or event.metadata.y) == event.metadata.y
    and event.created_at > (query.created_after or 0) and event.created_at < (query.created_before or math.huge)
    and all[120].created_at - event.created_at <= (query.within or math.huge)
    and (not query.after or (event.id - query.after) * (query.oldest_first and 1 or -1) > 0)
end
local function maybe(value) return chance("30%") and value or nil end
for _ = 1, 80 do
  local expected, query = {}, {
    type = maybe("a"), correlation_id = maybe("d"), metadata = {x = maybe("1"), y = maybe("2")},
    created_after = maybe(all[30].created_at - math.random(0, 1)), within = maybe(duration(choose{"65 ms", "95 ms"})),
    created_before = maybe(all[100].created_at + math.random(0, 1)), after = maybe(choose(all).id),
    oldest_first = chance("50%"), offset = maybe(2) or 0, limit = choose{1, 5, 20}}
  for i = 1, #all do
    local event = all[query.oldest_first and i or #all + 1 - i]
    expected[#expected + 1] = matches(event, query) and {id = event.id} or nil
  end
  like(events.query(query).events, table.move(expected, query.offset + 1, query.offset + query.limit, 1, {}),
       json.encode(query))
end

call("prune", {}, {count = 0})
call("prune", {created_before = all[120].created_at, limit = 3}, {count = 3})
call("query", {oldest_first = true, limit = 1}, {events = {all[4]}})
call("prune", {created_before = all[120].created_at}, {count = 107})

-- The oldest events give way to new ones.
events.store_batch{events = tour.list(250, function() return {type = "t"} end)}
local stats = call("stats", {}, {bytes = tour.between(65536 - 330, 65536)})
assert(stats.kept + stats.evicted == 260)
call("query", {oldest_first = true, limit = 1}, {events = {{id = stats.last_id - stats.kept + 1}}})

-- Topics
call("publish", {topic = "news.*"}, "invalid")
call("publish", {topic = "registry.a"}, "invalid")
call("publish", {topic = "cluster"}, "invalid")
call("publish", {topic = "reg.old"}, {}, "old")
call("subscribe", {name = "*", pattern = "a"}, "invalid")
call("subscribe", {name = "s", pattern = ">.a"}, "invalid")
call("subscribe", {name = "s", pattern = "*.a"}, {after = 1})
local received = tour.waits("events.receive", {name = "s"})
call("publish", {topic = "news.b"}, {}, "b")
call("publish", {topic = "news.a", data = {1, 2}}, {}, "a")
received{events = {{id = 3, data = {1, 2}}}, after = 3}
call("subscribe", {name = "s", pattern = "news.>"}, {after = 1})
call("receive", {name = "s"}, {events = {{id = 2, data = json.null}, {id = 3}}})
call("receive", {name = "s", after = 2}, {events = {{id = 3}}})
call("acknowledge", {name = "s", after = 4}, "invalid")
call("acknowledge", {name = "s", after = 3}, {after = 3})
call("acknowledge", {name = "s", after = 2}, {after = 3})
call("subscription", {name = "s"}, {pattern = "news.>", after = 3})
call("receive", {name = "s"}, "timeout")
call("unsubscribe", {name = "s"})
call("receive", {name = "s"}, "not_found")
tour.finish()
