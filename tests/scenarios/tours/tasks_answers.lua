-- SPDX-License-Identifier: Apache-2.0
-- seedbed-cluster(1) on refusals, reasons for waiting, lists and output.
local cluster = require "cluster"
local expect = require "expect"
local wire = require "tasks_wire"

local between, has, like = expect.between, expect.has, expect.like
local made = {}

local function submit(spec)
  spec.command = spec.command or "sleep 100"
  made[#made + 1] = cluster.submit(spec)
  sleep("10 ms")
  return made[#made]
end

local function task(spec)
  return cluster.task(submit(spec))
end

-- Runs `f` with these settings, and cancels its tasks.
local function case(keys, f)
  local settings = next(keys) and fault{kind = "config", nodes = "all", config = keys}
  sleep("10 ms")
  f()
  while #made > 0 do cluster.cancel(table.remove(made)) end
  if settings then settings:heal() end
  count("cases")
end

wire.ready()

-- Defaults, and the limits of a task.
case({}, function()
  local second, year = duration("1 s"), duration("366 d")
  like(wire.read(wire.LIST, {}).head.rules, {
    queue_max = 1000, tasks_kept = 1000, output_max = 16384, lease = 15 * second, backoff = second,
    kill_after = 5 * second, ageing = 60 * second, reserve_after = 60 * second, missed_after = 10 * second})
  local most = {nodes = 256, priority = 9, cpus = 1000000, gpus = 1000000, memory = 1 << 50, retries = 1000,
                backoff = 3600 * second, lease = year, start_timeout = year, run_timeout = year, delay = year}
  for key, value in pairs(most) do wire.refuses("out of range", {[key] = value + 1}) end
  submit(most)
  for words, specs in pairs{
    ["out of range"] = {{submitter = 257}, {lease = 1}, {at = -1}, {missed = 3}, {parents = {{condition = 3}}}},
    ["no command"] = {{command = {}}, {command = {""}}}, ["contains '='"] = {{command = {"A=1"}}},
    ["NAME=VALUE"] = {{environment = {"=1"}}, {environment = {"A"}}, {environment = {"A=", "1A=1"}}},
    ["200 bytes"] = {{name = "\n"}, {unique = ("x"):rep(201)}, {cron = "@daily", zone = {name = "\n"}}},
    tags = {{require = " "}, {allow = " "}, {exclude = " "}, {prefer = " "}, {avoid = " "}},
    ["at most one"] = {{delay = 1, at = 1}, {at = 1, cron = "@daily"}}, ["32 KiB"] = {{command = {("x"):rep(32768)}}},
    ["cannot wait"] = {{cron = "@daily", parents = {{task = 1}}}}, ["does not exist"] = {{parents = {{task = 99}}}},
    ["has a cron"] = {{parents = {{task = submit{cron = "@daily"}}}}}} do
    for _, spec in ipairs(specs) do wire.refuses(words, spec) end
  end
  for i, row in ipairs{
    {wire.SUBMIT, {}}, {wire.SUBMIT, {spec = {nodes = 2}}}, {wire.START, {node = 1}}, {wire.RENEW, {life = 1}},
    {wire.OUTPUT, {}}, {wire.DELIVER, {node = 257}}, {wire.FINISH, {cause = 1}}, {wire.FINISH, {node = 1}},
    {wire.FINISH, {node = 1, cause = 9}}, {wire.FINISH, {node = 1, cause = 1, exit = 256}},
    {wire.FINISH, {node = 1, cause = 1, exit = -2}}, {wire.RULES, {rules = {}}}, {wire.DUE, {}}, {15, {}}} do
    like(wire.ask(row[1], row[2]).status, "INVALID", "request " .. i)
  end
end)

-- A task as a client reads it back.
case({tasks_kept = 2}, function()
  local id = submit{command = "echo $A_1; echo b >&2; exit 255", environment = {"A_1=a=", "B=2"}, retries = 0}
  local read = like(cluster.task(id), {state = "failed", why = "", began = 0, attempts = {{exit = 255}},
                                       output = {{text = "a=", error = false}, {text = "b", error = true}}})
  local part, last = read.attempts[1], read.submitted
  for _, time in ipairs{part.assigned, part.started, read.output[1].time, part.ended, read.ended} do
    last = like(time, between(last, last + duration("5 ms")))
  end
  like(wire.read(wire.GET, {task = id, redact = true}).tasks[1].spec.environment, {"A_1=(hidden)", "B=(hidden)"})
  like({cluster.cancel(id)}, {false, has("has already ended: failed")})
  local older, newest = {submit{}, submit{}}, submit{command = "true"}
  for _, one in ipairs{older[1], older[1], older[2]} do assert(cluster.cancel(one)) end
  for number, words in pairs{[0] = "does not exist", [newest] = "forgotten", [newest + 1] = "does not exist"} do
    like(select(2, cluster.task(number)), has(words))
  end
end)

-- Reasons for waiting.
case({}, function()
  local one, two = submit{require = "n1", cpus = 2}, submit{delay = "2500 ms"}
  local done = submit{command = "true"}
  like(cluster.task(two).why, "queued in 3 s")
  for why, spec in pairs{
    ["waits for task " .. one] = {parents = {done, one}},
    ["waits for task " .. two .. " and others"] = {parents = {two, one}},
    ["its time has not come"] = {at = math.maxinteger},
    ["retry 1 of 3 in 9 s"] = {command = "false", backoff = "9 s"},
    ["too few members run tasks; see the settings run_tasks and slots"] = {nodes = 3},
    ["no member that runs tasks meets its constraints"] = {require = "gpu", nodes = 1},
    ["too few members that run tasks meet its constraints"] = {exclude = "n1", nodes = 2},
    ["no suitable member offers enough CPUs, memory and GPUs"] = {cpus = 3},
    ["all suitable members are busy"] = {require = "n1"}, ["too many suitable members are busy"] = {nodes = 2}} do
    like(task(spec).why, why)
  end
  local retried = submit{command = "false", retries = 1, backoff = "1 ms"}
  sleep("10 ms")
  like(cluster.task(retried).why, "waits for a member on which it has failed less often")
  cluster.cordon(2)
  like(task{require = "n2"}.why, "all suitable members are offline, suspected or draining")
  cluster.resume(2)
end)

for why, keys in pairs{["task %d comes first"] = {policy = "fcfs"},
                       ["node 1 is reserved for task %d"] = {reserve_after = "0 s"}} do
  case(keys, function()
    submit{require = "n2", cpus = 2}
    submit{require = "n1"}
    local head = submit{nodes = 2}
    like(task{}.why, why:format(head))
    like({cluster.task(head).why, task{require = "n2"}.why, task{nodes = 3}.why},
         {has("are busy"), has("are busy"), has("too few")})
  end)
end

-- A cron leaves half of the queue to other tasks.
case({queue_max = 4}, function()
  local cron = submit{cron = "@every 100 ms", require = "gpu", start_timeout = "500 ms"}
  sleep("400 ms")
  like(cluster.task(cron).why, "held back: the queue has 2 of its tasks")
  for _ = 1, 2 do submit{require = "gpu"} end
  wire.refuses("queue_max is 4", {})
  for _ = 1, 3 do like(task{cron = "@yearly"}.why, "") end
  wire.refuses("queue_max is 4", {cron = "@yearly"})
end)

-- Long output, and a list with several pages.
case({tasks_kept = 8}, function()
  local function noisy(lines, long)
    return submit{command = ("echo $A;"):rep(lines), environment = {"A=" .. ("x"):rep(1000)}, long_output = long}
  end
  local function keeps(id, first, last)
    local output = like(cluster.task(id), {state = "completed"}).output
    like({output[1].number, output[#output].number, #output}, {first, last, last - first + 1})
  end
  keeps(noisy(17), 2, 17)
  local long = noisy(70, true)
  sleep("10 ms")
  noisy(1, true)
  keeps(long, 1, 70)
  noisy(1, true)
  keeps(long, 55, 70)
  local before = made[#made]
  for _ = 1, 6 do submit{environment = {"A=" .. ("x"):rep(27000)}, delay = "1 h"} end
  local page = like(wire.read(wire.LIST, {task = before, peek = true}), {more = true})
  like(wire.read(wire.LIST, {task = page.tasks[#page.tasks].id}), {more = false, tasks = {{id = before + 6}}})
end)

-- The process of a cancelled task keeps its room until it is killed.
case({kill_after = "300 ms"}, function()
  local function lingers(node)
    return wire.read(wire.LIST, {task = math.maxinteger, node = node}).more
  end
  for _, node in ipairs(nodes) do
    cluster.cancel(submit{command = "trap '' TERM; sleep 100", require = "n" .. node, cpus = 2})
    like({lingers(1), lingers(2)}, {true, node == 2})
    if node == 1 then
      like(task{command = "true"}.attempts, {{node = 1, cause = "busy"}, {node = 2, cause = "exit"}})
    end
  end
  local bound, free = submit{command = "true", require = "n2"}, submit{command = "true"}
  sleep("300 ms")
  like(cluster.task(bound).attempts, {{node = 2, cause = "exit"}})
  like(cluster.task(free).attempts, {{node = 1, cause = "busy"}, {node = 2, cause = "busy"}, {cause = "exit"}})
  like({lingers(1), lingers(2)}, {false, false})
end)

-- A task keeps its last ten attempts.
case({}, function()
  local id = submit{command = "echo $SEEDBED_NODES; false", nodes = 2, retries = 10, backoff = 1000}
  sleep("150 ms")
  local read = like(cluster.task(id), {state = "dead-letter", failures = 11})
  like({#read.attempts, read.attempts[1].number, read.output[1].text}, {20, 2, "1,2"})
end)

-- A node on which tasks fail is set aside for a minute. Then it gets one task a second, until one completes.
case({}, function()
  submit{require = "n2", cpus = 2}
  for _ = 1, 3 do like(task{command = "false", retries = 0}.state, "failed") end
  local waiting = submit{retries = 0}
  like(task{command = "false", retries = 0, require = "n1"}.state, "failed")
  like(cluster.task(waiting).why, "node 1 is set aside: tasks fail there")
  local next_trial = submit{command = "true", retries = 0}
  sleep("61.2 s")
  local began = cluster.task(waiting).attempts[1].started
  like(began - cluster.task(waiting + 1).attempts[1].started, between("60 s", "60.1 s"))
  like(cluster.task(next_trial).attempts[1].started - began, between("1 s", "1.01 s"))
  like(task{command = "true", retries = 0}.state, "completed")
end)
