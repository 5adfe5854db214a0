-- SPDX-License-Identifier: Apache-2.0
-- Time, tasks, random choices and settings, as a client sees them.
local function raises(pattern, ...)
  local good, message = pcall(...)
  assert(not good and message:find(pattern), message)
end

local function takes(time, work, ...)
  local before = now()
  work(...)
  assert(now() - before == duration(time), now() - before)
end

assert(now() == duration("1 s"), "the key start")
assert(config.size == 3 and config.share == 0.5 and config.on == true)
assert(config.wait == "2 ms" and config.timeout == "own" and not config.clients)
assert(me.group == "tests" and me.index == 1 and me.id == groups.tests[1])
assert(#nodes == 2 and groups.servers[2] == 2 and groups.log[1] == 3)

takes("2 ms", sleep, config.wait)
takes(0, sleep, 0)
takes(0, sleep, -5)
raises("found 0.5, expected a time", sleep, 0.5)
raises("found nil, expected a time", sleep)
raises("found soon, expected a time", sleep, "soon")

-- Equal deadlines keep their order.
local order, tasks = {}, {}
for i, time in ipairs {"3 ms", "1 ms", "3 ms", "2 ms"} do
  tasks[i] = spawn(function(...)
    sleep(time)
    order[#order + 1] = i
    return ...
  end, i, nil, "last")
end
local first, second, third = await(tasks[3])
assert(first == 3 and second == nil and third == "last")
assert(table.concat(order) == "2413" and await(tasks[3], 0) == 3)

local slow = spawn(sleep, "10 ms")
takes("4 ms", raises, "not ended within 4 ms", await, slow, "4 ms")
takes("6 ms", await, slow, "1 s")

local closed = false
local endless = spawn(function()
  local _ <close> = setmetatable({}, {__close = function() closed = true end})
  sleep("1 h")
end)
local waiter = spawn(pcall, await, endless)
sleep("1 ms")
cancel(endless)
cancel(endless)
assert(closed and select(2, await(waiter)) == "the task was cancelled")
local stubborn = spawn(function()
  local _ <close> = setmetatable({}, {__close = function() error("not now") end})
  sleep("1 h")
end)
waiter = spawn(pcall, await, stubborn)
sleep("1 ms")
raises("not now", cancel, stubborn)
assert(select(2, await(waiter, "1 ms")) == "the task was cancelled")
cancel(spawn(error, "a cancelled task must not begin"))
local selfish
selfish = spawn(function() raises("cannot cancel itself", cancel, selfish) end)
await(selfish)
raises("cannot wait inside", coroutine.wrap(sleep), "1 ms")
raises("cannot wait inside", table.sort, {1, 2}, function() sleep(1) end)

local tries = 0
takes("20 ms", function()
  assert(eventually("1 s", function()
    tries = tries + 1
    assert(tries > 1)
    return tries > 2 and "done" or nil
  end) == "done")
end)
takes("25 ms", raises, "^not true within 25 ms: tasks.lua:%d+: never$",
      eventually, "25 ms", function() error("never") end)
takes("5 ms", raises, "has not ended", eventually, "5 ms", function()
  sleep("6 ms")
  error("the attempt must be cancelled")
end)
-- If the attempt outlived its caller, the script would not finish.
local caller = spawn(eventually, "1 h", function() sleep("1 h") end)
sleep("1 ms")
cancel(caller)

local box = mailbox()
box:put(1)
box:put(false)
assert(box:take() == 1 and box:take() == false)
takes("5 ms", function() assert(select(2, box:take("5 ms")) == "timeout") end)
local takers = {spawn(box.take, box), spawn(box.take, box), spawn(box.take, box)}
sleep(0)
cancel(takers[1])
box:put("a")
box:put("b")
assert(await(takers[2]) == "a" and await(takers[3]) == "b")
raises("expected a value", box.put, box, nil)

local seen, hits = {}, 0
for _ = 1, 1000 do
  seen[choose {"a", "b"}] = true
  seen[duration("1..2 ns")] = true
  hits = hits + (chance("10%") and 1 or 0)
end
assert(seen.a and seen.b and seen[1] and seen[2] and hits > 50 and hits < 150)
raises("expected a list", choose, {})
raises("expected a chance", chance, 10)
raises("a client has no disk", disk.append, "log", "x")
raises("expected a number of at least 0", metric, "size", -1)
raises("found 0.4, expected 0 or at least 1", metric, "error_share", 0.4)
raises("found 0.97, expected 0 or at least 1", count, "cost", 0.97)

-- These tasks make more effects than one step may have.
for i = 1, config.tasks do
  spawn(function()
    sleep(duration("1 ms") + i % 7)
    for _ = 1, 70000 // config.tasks do
      count("wakes")
    end
  end)
end
background(spawn, sleep, "1 h")
