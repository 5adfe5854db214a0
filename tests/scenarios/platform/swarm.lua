-- SPDX-License-Identifier: Apache-2.0
-- Each user has a task for each service. It repeats `step` while there are faults,
-- and at least until that has succeeded once. Then `verify` compares the service
-- with what was acknowledged. A call that times out may or may not have happened.
local services = require "services"

local user, HOUR = "user_" .. me.index, duration("1 h")
local tasks = {}

-- Returns false if a call of `f` got no answer. Other errors violate the run.
-- Without the pause, repeated calls could keep a slow cluster overloaded for ever.
local function answered(f, ...)
  local ok, reason = pcall(f, ...)
  if not ok and not tostring(reason):find("timeout: ") then error(reason, 0) end
  if not ok then sleep(math.random(now() // 4)) end
  return ok
end

local function insist(f, ...)
  repeat until answered(f, ...)
end

local function use(step, verify)
  tasks[#tasks + 1] = spawn(function()
    local turn, done = 0, false
    while now() < duration("8 s") or not done do
      turn = turn + 1
      done = answered(step, turn) or done
      sleep("0..800 ms")
    end
    insist(verify)
  end)
end

do -- Every event is stored once. Some have ids below the highest.
  local events, stored = services.events, {}
  use(function(turn)
    local id = chance("30%") and me.index * 1000000 - turn * 1000 or 0
    local code, answer = services.refusal(events.store, {id = id, type = user, data = turn})
    assert(code == nil or code == "conflict", code)
    stored[turn] = not code and answer.ids[1] or nil
  end, function()
    local found = {}
    for _, event in ipairs(events.query{type = user, limit = 1000}.events) do
      assert(not found[event.data], "stored twice")
      found[event.data] = event.id
    end
    for turn, id in pairs(stored) do assert(found[turn] == id, "lost") end
  end)
end

do -- Processes with a short lease lose their names, the others keep them.
  local registry, lasting = services.registry, {}
  use(function(turn)
    local pid, lease = user .. "/" .. turn, choose{HOUR, duration("200 ms")}
    for _, name in ipairs{"a", "b"} do
      registry.register{namespace = pid, name = name, pid = pid, lease = lease}
    end
    lasting[pid] = lease == HOUR
  end, function()
    sleep("1 s")
    for pid, lasts in pairs(lasting) do
      eventually("30 s", function() return #registry.list{namespace = pid}.names == (lasts and 2 or 0) end)
    end
  end)
end

do -- A value's version never goes back, and its rules hold.
  local version = 0
  use(function()
    local max = math.random(1, 9)
    services.config.define{path = user, value = 0, updatable = true, range = {max = max}}
    local code, entry = services.refusal(services.config.update, {path = user, value = max})
    assert(code == "invalid" or entry.version > version)
    version = code and version or entry.version
  end, function() assert(services.config.get{path = user}.version >= version) end)
end

do -- A counter has each acknowledged sample once, and a gauge only the last.
  local sent, acknowledged = 0, 0
  use(function()
    sent = sent + 1
    services.telemetry.record{samples = {{name = user .. ".calls"},
                                         {name = user .. ".level", kind = "gauge", value = 7}}}
    acknowledged = acknowledged + 1
  end, function()
    local calls, level = table.unpack(services.telemetry.metrics{prefix = user}.series)
    assert(calls.value >= acknowledged and calls.value <= sent and level.value == 7)
  end)
end

do -- The seller gets the price of each sale once, and only what the buyer has.
  local economics, buyer, seller = services.economics, user .. "_buyer", user .. "_seller"
  local sent, deposited, bids, paid = 0, 0, 0, 0
  use(function()
    sent = sent + 7
    economics.deposit{name = buyer, balance = 7}
    deposited = deposited + 7
    local id = economics.create_auction{seller = seller, starting_price = 1}.auction_id
    bids = bids + 10
    economics.place_bid{auction_id = id, bidder_id = buyer, amount = 10}
    local sale = economics.close_auction{auction_id = id}.winning_transaction
    paid = paid + (economics.process_transaction(sale).state == "completed" and 10 or 0)
    economics.process_transaction(sale)
  end, function()
    economics.deposit{name = seller}
    local earned, left
    repeat -- A payment that had no answer may happen between the two queries.
      earned, left = economics.account{name = seller}.balance, economics.account{name = buyer}.balance
    until earned == economics.account{name = seller}.balance
    assert(earned >= paid and earned <= bids, "paid twice, or not at all")
    assert(earned + left >= deposited and earned + left <= sent and left >= 0, "money")
  end)
end

do -- The observer sees who has the lock. A user that gives up leaves the queue.
  local coordination = services.coordination
  use(function(turn)
    local claim = {name = "printer", owner = user .. "/" .. turn, lease = HOUR, queue = true}
    insist(services.refusal, coordination.acquire_lock, claim)
    local ok, lock = pcall(coordination.await_lock, claim, {wait = "200 ms"})
    if ok then
      fact("enters", {token = lock.token})
      sleep("0..500 ms")
      fact("leaves")
      count("locks_held")
    end
    insist(services.refusal, coordination.release_lock, claim)
    if not ok then error(lock, 0) end
  end, function() end)
end

do -- Each user is a tenant. Only one experiment is deployed at a time.
  local experiments, own, created = services.experiments, {tenant = user}, {}
  use(function()
    local code, experiment = services.refusal(experiments.create, {name = user, nodes = {"host"}}, own)
    if code == "quota" then return end
    created[#created + 1] = experiment.id
    local other, answer = services.refusal(experiments.get, {id = math.random(experiment.id)}, own)
    assert(other == "forbidden" or other == "not_found" or answer.name == user, "foreign experiment")
    sleep("0..1 s")
    experiments.stop({id = experiment.id}, own)
  end, function()
    local listed = {}
    for _, experiment in ipairs(experiments.list({}, own).experiments) do
      assert(experiment.name == user, "foreign experiment")
      listed[experiment.id] = true
    end
    for _, id in ipairs(created) do assert(listed[id], "lost") end
    for _, event in ipairs(services.cluster.watch({pattern = ">", limit = 1000}, own).events) do
      assert(event.data.name == user, "foreign event")
    end
  end)
end

for _, task in ipairs(tasks) do await(task) end
count("verified")
