-- SPDX-License-Identifier: Apache-2.0
-- Each user has tasks for all services, which call the nodes and their gateways. A task
-- repeats `step` while there are faults, and at least until that has succeeded once.
-- Then `verify` compares the service with what was acknowledged. A call that times out
-- may or may not have happened.
local http = require "http"
local services = require "services"
local websocket = require "websocket"

local user, HOUR, refusal = "user_" .. me.index, duration("1 h"), services.refusal
local tasks = {}

-- Returns false if a call of `f` got no answer, or found no memory. Other errors violate the run.
-- Without the pause, repeated calls could keep a slow cluster overloaded for ever.
local function answered(f, ...)
  local ok, reason = pcall(f, ...)
  if ok then return true end
  if not (reason:find("timeout: ") or reason:find("no connection") or reason:find("no_memory: ")) then
    error(reason, 0)
  end
  sleep(math.random(math.min(now() // 4, duration("8 s"))))
  return false
end

local function insist(f, ...)
  repeat until answered(f, ...)
end

local function use(step, verify, pause)
  tasks[#tasks + 1] = spawn(function()
    local turn, done = 0, false
    while now() < duration("8 s") or not done do
      turn = turn + 1
      local ok = answered(step, turn)
      done = done or ok
      if ok and now() > duration("1 s") and now() < duration("7 s") then count("steps_under_faults") end
      sleep(pause or "0..3 s")
    end
    if verify then insist(verify) end
  end)
end

-- Returns the results of services.refusal(), but raises a code that is not among `codes`.
local function allow(codes, code, answer)
  if code and not codes:find(code, 1, true) then error(code .. ": " .. (answer.message or answer), 0) end
  return code, answer
end

local function must(...) return select(2, allow("", ...)) end

-- Refusals for load, memory or a lost leader count as no answer.
local function post(path, request, token, headers)
  local answer = http.post(choose(nodes), path, request, {token = token, headers = headers, limit = "4 s"})
  if answer.status == 504 then error("timeout: it may have happened", 0) end
  if answer.status == 503 or answer.status == 507 or answer.status == 429 and answer.json.error ~= "quota" then
    error("timeout: it has not happened", 0)
  end
  return answer.json
end

local tokens = setmetatable({}, {__index = function(tokens, name)
  tokens[name] = assert(post("/login", {user = name, password = "pw"}).token)
  return tokens[name]
end})

-- These two return as services.refusal() does. `name` is "admin" or that of a user.
local function through_gateway(name, operation, request)
  local answer = post("/api/" .. operation:gsub("%.", "/"), request, tokens[name])
  return answer.error, answer
end

local function any_way(name, operation, request)
  if chance("50%") then return through_gateway(name, operation, request) end
  return refusal(operation, request, {tenant = name ~= "admin" and name or nil})
end

do -- An acknowledged event is stored once, and a refused one never. Some have low ids.
  local stored, refused = {}, {}
  local function compare()
    local found, answer = {}, must(any_way("admin", "events.query", {type = user, limit = 1000}))
    for _, event in ipairs(answer.events) do
      assert(not found[event.data], "stored twice")
      assert(not refused[event.data], "stored although it was refused")
      found[event.data] = event.id
    end
    for turn, id in pairs(stored) do assert(found[turn] == id, "lost") end
  end
  use(function(turn)
    if turn % 4 == 0 then return services.cast("events.store", {type = user, data = turn}) end
    local id = chance("30%") and me.index * 1000000 - turn * 1000 or 0
    local ok, code, answer = pcall(any_way, "admin", "events.store", {id = id, type = user, data = turn})
    refused[turn] = code == "conflict" or code == "no_memory" or not ok and code:find("has not happened")
    if not ok then error(code, 0) end
    stored[turn] = code ~= "conflict" and must(code, answer).ids[1] or nil
  end, compare, "0..500 ms")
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

do -- A value's version never goes back, at any node, and its rules hold.
  local version, lowest = 0, 9 -- A definition without an answer may set `max` to `lowest` later.
  local function read()
    assert(must(any_way("admin", "config.get", {path = user})).version >= version, "stale")
  end
  use(function()
    local max, before = math.random(1, 9), lowest
    lowest = math.min(lowest, max)
    services.config.define{path = user, value = 0, updatable = true, range = {max = max}}
    lowest = before
    local code, entry = allow(lowest < max and "invalid" or "",
                              refusal("config.update", {path = user, value = max}))
    assert(code or entry.version > version)
    version = code and version or entry.version
    read()
  end, function()
    read()
    assert(allow("invalid", refusal("config.update", {path = user, value = 10})), "not refused")
    assert(services.config.update{path = user, value = 1}.version > version)
  end)
end

do -- A counter has each acknowledged sample once, and a gauge only the last.
  local sent, acknowledged = 0, 0
  use(function()
    sent = sent + 1
    services.telemetry.record{samples = {{name = user .. ".calls"},
                                         {name = user .. ".level", kind = "gauge", value = 7}}}
    acknowledged = acknowledged + 1
  end, function()
    local calls = services.telemetry.metrics{prefix = user .. ".calls"}.series[1]
    local level = services.telemetry.metrics{prefix = user .. ".level"}.series[1]
    local dropped = services.telemetry.metrics{prefix = "telemetry.dropped"}.series[1] -- for lack of memory
    local counted, lost = calls and calls.value or 0, dropped and dropped.value or 0
    assert(counted + lost >= acknowledged and counted <= sent, "a sample is lost or counted twice")
    assert(level and level.value == 7 or not level and lost > 0, "the gauge is wrong")
  end)
end

do -- The seller gets the price of each sale once, and only what the buyer has.
  local economics, buyer, seller = services.economics, user .. "_buyer", user .. "_seller"
  local sent, deposited, bids, paid = 0, 0, 0, 0
  use(function()
    sent = sent + 7
    must(any_way("admin", "economics.deposit", {name = buyer, balance = 7}))
    deposited = deposited + 7
    local id = economics.create_auction{kind = choose{"english", "sealed_bid", "vickrey"},
                                        seller = seller, starting_price = 10}.auction_id
    bids = bids + 10
    economics.place_bid{auction_id = id, bidder_id = buyer, amount = 10}
    local sale = economics.close_auction{auction_id = id}.winning_transaction
    paid = paid + (economics.process_transaction(sale).state == "completed" and 10 or 0)
    must(any_way("admin", "economics.process_transaction", sale))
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

do -- A deposit with a key counts once, however often and wherever it is repeated.
  local paid = 0
  use(function(turn)
    local function deposit()
      local account = post("/api/economics/deposit", {name = user, balance = 1}, tokens.admin,
                           {["Idempotency-Key"] = user .. "/" .. turn})
      assert(account.balance == paid + 1, "a repeated request has another answer")
    end
    insist(deposit)
    insist(deposit)
    paid = paid + 1
  end, function() assert(services.economics.account{name = user}.balance == paid, "money") end)
end

do -- The observer sees who has the lock. A user that gives up leaves the queue.
  local coordination = services.coordination
  use(function(turn)
    local claim = {name = "printer", owner = user .. "/" .. turn, lease = HOUR, queue = true}
    insist(function() allow("timeout", refusal(coordination.acquire_lock, claim)) end)
    local ok, lock = pcall(coordination.await_lock, claim, {wait = "200 ms"})
    if ok then
      fact("enters", {token = lock.token})
      sleep("0..500 ms")
      fact("leaves")
      count("locks_held")
    end
    insist(function() allow("not_found", refusal(coordination.release_lock, claim)) end)
    if not ok then error(lock, 0) end
  end, nil, "0..1 s")
end

do -- Leaders come and go with their leases. The observer compares their tokens.
  local token = 0
  use(function()
    local claim = {name = "chair", owner = user, lease = duration("400 ms")}
    local leader = services.coordination.campaign(claim, {wait = "200 ms"})
    assert(leader.token >= token, "an old leader is back")
    token = leader.token
    fact("leads", {token = token, owner = leader.owner})
  end)
end

do -- Each of three voters counts once, and two equal votes decide.
  local coordination, ended = services.coordination, {}
  use(function()
    local id = coordination.initiate_consensus{voters = {"a", "b", "c"}, timeout = HOUR}.consensus_id
    local voted, tally, vote = {}, {[true] = 0, [false] = 0}, nil
    repeat
      local agent, approve = choose{"a", "b", "c"}, chance("50%")
      local code, answer = allow("already_voted", any_way("admin", "coordination.cast_vote",
                                 {consensus_id = id, agent = agent, approve = approve}))
      assert(code == (voted[agent] and "already_voted"), "a voter does not count once")
      if not code then voted[agent], tally[approve], vote = true, tally[approve] + 1, answer end
      assert(#vote.approvals == tally[true] and #vote.rejections == tally[false], "lost")
      assert(vote.state == (tally[true] == 2 and "committed" or tally[false] == 2 and "aborted" or "active"))
    until vote.state ~= "active"
    ended[id] = vote.state
  end, function()
    for id, state in pairs(ended) do assert(coordination.decision{consensus_id = id}.state == state) end
  end)
end

do -- A spare agent takes over from a silent one. Shares are fair, and a barrier waits for all.
  local coordination = services.coordination
  use(function(turn)
    local team = user .. "/" .. turn
    local silent, spare = {id = team .. "/silent"}, {id = team .. "/spare", role = team}
    local group = coordination.coordinate_agent_group{role = team, agents = {silent}}
    coordination.create_pool{resource_pool_id = team, capacity = 10}
    local shares = coordination.allocate_resources{resource_pool_id = team, agents = {
      {agent = silent.id, demand = 3}, {agent = spare.id, demand = 10}}}.agents
    assert(shares[1].amount == 3 and shares[2].amount == 7, "unfair shares")
    -- With buggify, a leader may last only a second. Many calls in a row must outlast elections.
    local patient = {limit = "4 s"}
    repeat
      sleep("500 ms")
      coordination.heartbeat(spare, patient)
      local code, answer = allow("not_working", refusal(coordination.finish,
                                 {coordination_id = group.coordination_id, agent = spare.id}, patient))
      assert(code or answer.failed_agents[1] == silent.id and answer.state == "completed")
    until not code
    local early = allow("timeout", refusal(coordination.arrive, {name = team, agent = "a", count = 2}))
    assert(early, "the barrier opens early")
    assert(#coordination.arrive{name = team, agent = "b", count = 2}.arrived == 2)
  end)
end

do -- Each user is a tenant. Only one experiment is deployed at a time.
  local created = {}
  use(function()
    local code, experiment = any_way(user, "experiments.create",
                                     {name = user, nodes = {"host"}, duration = duration("200 ms")})
    if code == "quota" then return end
    created[#created + 1] = must(code, experiment).id
    local other, answer = allow("forbidden not_found",
                                any_way(user, "experiments.get", {id = math.random(experiment.id)}))
    assert(other or answer.name == user, "foreign experiment")
    sleep("0..1 s")
    code, answer = allow("illegal_transition", any_way(user, "experiments.stop", {id = experiment.id}))
    assert(code or answer.state == "cancelled", "not stopped")
  end, function()
    local listed = {}
    for _, experiment in ipairs(must(any_way(user, "experiments.list", {})).experiments) do
      assert(experiment.name == user, "foreign experiment")
      listed[experiment.id] = true
    end
    for _, id in ipairs(created) do assert(listed[id], "lost") end
  end)
end

if me.index == 1 then -- It is also the generator and the collector. Its own experiment completes.
  local function deploy(deployment) -- The experiment may have been stopped meanwhile.
    deployment.config = {}
    allow("conflict not_found", refusal("experiments.configure", deployment))
    allow("not_found", refusal("experiments.report", {experiment = deployment.experiment, node = "host",
                               variant = deployment.variant, generation = deployment.wanted}))
  end
  local function work()
    local code, found = allow("timeout", refusal("experiments.work", {}, {wait = "5 s"}))
    for _, deployment in ipairs(code and {} or found.deployments) do insist(deploy, deployment) end
  end
  background(function() while true do answered(work) end end)
  local id
  use(function()
    id = id or services.experiments.create{name = "own", nodes = {"host"}, duration = duration("200 ms")}.id
  end, function() services.experiments.wait_for({id = id, state = "completed"}, {wait = "30 s"}) end, "8 s")
end

-- The gateway refuses what a role, a tenant or an altered token may not do.
use(function()
  local sample = {samples = {{name = "refused"}}}
  assert(through_gateway(choose{"viewer", user}, "telemetry.record", sample) == "forbidden", "not refused")
  local altered = tokens.admin:match(".*%.") .. tokens[user]:match("[^.]*$")
  assert(post("/api/telemetry/record", sample, altered).error == "unauthorized", "not refused")
end, function() assert(#services.telemetry.metrics{prefix = "refused"}.series == 0) end)

do -- WebSockets bring each event of the tenant once and in order, and no other.
  local TEMPORARY = {busy = true, too_many_requests = true, unavailable = true}
  local seen = {[0] = 0} -- The ids of all events after seen[0]. With little memory, old events expire.
  local function restart() seen = {[0] = services.cluster.position().after} end
  local function listen() -- A node that is cut off is silent, so this ends after a pause.
    local socket <close>, why = websocket.connect(choose(nodes), "/ws", {token = tokens[user]})
    if not socket then return assert(why:find("^status 429") or why:find("^status 503"), why) end
    socket:send{subscribe = ">", after = seen[#seen]}
    for event in function() return socket:next("1 s") end do
      if event.error == "expired" then return restart() end
      assert(not event.error or TEMPORARY[event.error], event.message)
      assert(not event.id or event.tenant == user, "foreign event")
      seen[#seen + 1] = event.id
    end
  end
  use(listen, function()
    local first, code, answer, all
    repeat
      first = seen[0]
      code, answer = refusal("cluster.watch", {pattern = ">", after = first, limit = 1000}, {tenant = user})
      -- Full tables may have displaced all events of this tenant.
      if first > 0 and #seen == 0 and code == "timeout" then return end
      allow("expired", code, answer)
      all = code and {} or answer.events
      if code and #seen == 0 then restart() end
      if code then seen = table.move(seen, (#seen + 1) // 2, #seen, 0, {}) end
      while #seen < #all and seen[0] == first do answered(listen) end
    until not code and seen[0] == first
    count("events_compared", #all)
    for i, event in ipairs(all) do
      assert(event.data.name == user or event.data.node == "host", "foreign event")
      assert(event.id == seen[i], "an event is lost or repeated")
    end
  end)
end

for _, task in ipairs(tasks) do await(task) end
count("verified")
