-- SPDX-License-Identifier: Apache-2.0
-- seedbed-cluster(1) on executors that stop, crash or lose their leader. Node 1 is the only voter.
local cluster = require "cluster"
local expect = require "expect"
local wire = require "tasks_wire"

local like = expect.like

local function run(command, spec)
  spec = spec or {}
  spec.command, spec.require = command, "n2"
  local id = cluster.submit(spec)
  eventually("2 s", function() return cluster.task(id).state == "running" end)
  sleep("10 ms")
  return id
end

local function becomes(id, limit, wanted)
  eventually(limit, function() like(cluster.task(id), wanted) end, "50 ms")
  count("cases")
end

-- Node 2 must end between `low` and `high`. Returns the fault that keeps it down.
local function stop(low, high)
  fact("ends", {low = duration(low), high = duration(high)})
  local down = fault{kind = "stop", nodes = 2, amount = "7 s"}
  sleep(high)
  return down
end

wire.ready()
sleep("20 ms")
stop(0, "0.6 ms"):heal()
wire.ready()

-- New lines are sent twice a second.
local id = run("echo 1; sleep 0.6; echo 2; sleep 100")
for _, row in ipairs{{"450 ms", 0}, {"50 ms", 1}, {"450 ms", 1}, {"50 ms", 2}} do
  sleep(row[1])
  like(#cluster.task(id).output, row[2])
end

-- A node that stops gives its task back before it ends.
local down = stop("100 ms", "450 ms")
like(cluster.task(id), {failures = 0})
like(cluster.task(id).attempts[1], {cause = "stopped", exit = 143})
cluster.cancel(id)
down:heal()
wire.ready()

-- Results that no leader has heard outlast two stops.
local ids = {run("sleep 0.1; echo a; echo b"), run("sleep 0.1; exit 3", {retries = 0})}
local cut = fault{kind = "partition", nodes = 2}
sleep("100 ms")
stop("100 ms", "450 ms"):heal()
sleep("20 ms")
stop(0, "450 ms"):heal()
cut:heal()
becomes(ids[1], "1 s", {state = "completed", attempts = {{exit = 0}}, output = {{text = "a"}, {text = "b"}}})
becomes(ids[2], "1 s", {state = "failed", attempts = {{cause = "exit", exit = 3}}})
wire.ready()

-- Kills hit each moment of storing a result. The checks read the file.
for step = 0, 7 do
  cluster.submit{command = "true", require = "n1", submitter = 2}
  sleep(duration("3 ms") + step * duration("0.4 ms"))
  fault{kind = step % 2 == 0 and "kill" or "crash", nodes = 2, duration = "1 ms"}
  sleep("120 ms")
end
like(wire.read(wire.LIST, {}).head.workers[2], {results = 8, delivered = 8})
wire.ready()

-- An outage that outlasts a lease costs no retry.
id = run("sleep 100", {lease = "1 s"})
fault{kind = "kill", nodes = 1, duration = "1 s"}
sleep("1 s")
cluster.leader("1 s")
becomes(id, "900 ms", {failures = 0, attempts = {{cause = "stopped"}, {cause = "none"}}})
cluster.cancel(id)
wire.ready()

-- The leader ends an attempt whose time-out the node cannot report.
local settings = fault{kind = "config", nodes = 1, config = {kill_after = "200 ms"}}
id = run("sleep 100", {run_timeout = "100 ms", retries = 0, submitter = 2})
down = fault{kind = "kill", nodes = 2}
sleep("1250 ms")
like(cluster.task(id).state, "running")
becomes(id, "120 ms", {state = "failed", cause = "timeout"})
settings:heal()

-- Results must not pile up for a node that is down.
settings = fault{kind = "config", nodes = 1, config = {queue_max = 1, tasks_kept = 1}}
id = cluster.submit{command = "true", require = "n1", submitter = 2, cron = "@every 100 ms"}
sleep("320 ms")
cluster.cancel(id)
wire.refuses("too many results wait for node 2", {submitter = 2})
like(wire.read(wire.LIST, {}).head.workers[2].results, 11) -- with that of the cron itself
settings:heal()
down:heal()
wire.ready()

-- An attempt that has not started goes back at no cost.
for cause, order in pairs{
  drained = function() return cluster.cordon(2) and function() cluster.resume(2) end end,
  stopped = function()
    local stopped = fault{kind = "stop", nodes = 2}
    return function() stopped:heal() end
  end} do
  cluster.cancel(run("trap '' TERM; sleep 0.2", {cpus = 2}))
  id = cluster.submit{command = "true", require = "n2"}
  sleep("10 ms")
  local undo = order()
  sleep("10 ms")
  like(like(cluster.task(id), {failures = 0}).attempts[1], {cause = cause, started = 0})
  cluster.cancel(id)
  sleep("650 ms")
  undo()
  wire.ready()
end

-- A node that stops waits 5 s for a process, and keeps its lease meanwhile.
id = run("trap '' TERM; sleep 100", {lease = "1 s"})
stop("5.1 s", "5.45 s")
like(cluster.task(id), {failures = 0, attempts = {{cause = "stopped", exit = 137}}})
