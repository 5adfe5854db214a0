-- SPDX-License-Identifier: Apache-2.0
-- The workloads on keys: lin-kv, the transactions and kafka. Models judge them.
local clients = require "maelstrom.client"
local json = require "json"

local workloads = {}

-- lin-kv --------------------------------------------------------------------------

local NO_KEY, MISMATCH = 20, 22 -- codes of errors
local UNANSWERED_MAX = 10 -- writes of a key; each makes the search for an order longer

-- Two clients for each node share a key. Half of such a team only reads.
workloads["lin-kv"] = function(options)
  local team_size, teams, keys = 2 * #nodes, {}, 0
  local timeout = math.floor(math.max(10 * options.latency, 1000)) * duration("1 ms")

  return {model = "kv", operate = function(client)
    local number = client.index // team_size
    if not teams[number] or teams[number].unanswered >= UNANSWERED_MAX then
      teams[number], keys = {key = keys, unanswered = 0}, keys + 1
    end
    local team, reads = teams[number], client.index % team_size < #nodes
    if (number + 1) * team_size > options.concurrency then -- the team is not complete
      reads = chance(0.5)
    end
    local request = {type = reads and "read" or choose{"write", "cas", "cas"}, key = team.key}
    if request.type == "write" then
      request.value = math.random(0, 4)
    elseif request.type == "cas" then
      request.from, request.to = math.random(0, 4), math.random(0, 4)
    end
    client.timeout = timeout
    client:invoke(request.type, request.from and {request.from, request.to} or request.value, team.key)
    local answer, problem, code = client:call(request, {value = reads and clients.any or nil})
    if answer or reads and code == NO_KEY then
      local value = answer and answer.value -- the model takes a list for several values
      client:finish("ok", type(value) == "table" and json.encode(value) or value)
    elseif request.type == "cas" and (code == NO_KEY or code == MISMATCH) then
      client:finish("mismatch")
    elseif client:give_up(problem, code) == "info" then
      team.unanswered = team.unanswered + 1
    end
  end}
end

-- Transactions --------------------------------------------------------------------

-- Returns a function that draws a key, and for a write a new value. Each key is used
-- twice as often as the one before it, and is replaced after its last write.
local function key_source(options)
  local size, slots = options["key-count"], {}
  local unused = size
  return function(writes)
    local place = size - 1
    while chance(0.5) do
      place = (place - 1) % size
    end
    local slot = slots[place] or {key = place, written = 0}
    if writes and slot.written >= options["max-writes-per-key"] then
      slot, unused = {key = unused, written = 0}, unused + 1
    end
    slots[place], slot.written = slot, slot.written + (writes and 1 or 0)
    return slot.key, writes and slot.written or json.null
  end
end

-- Returns the form of the answer to `parts`: only the values of reads differ.
local function completion_of(parts, read_form)
  return function(done)
    local fits = clients.list_of(clients.list_of())(done) and #clients.items(done) == #parts
    for i, part in ipairs(parts) do
      local found = fits and clients.items(done[i])
      fits = fits and #found == 3 and found[1] == part[1] and found[2] == part[2] and
               (found[3] == part[3] or part[1] == "r" and read_form(found[3]))
    end
    return fits
  end
end

local function transactions(model, write, read_form)
  return function(options)
    local draw, has_read = key_source(options), false
    local workload = {model = model .. ":" .. options["consistency-models"]}

    function workload.operate(client)
      local parts = {}
      for i = 1, math.random(options["max-txn-length"]) do
        local name = choose{"r", write}
        parts[i] = {name, draw(name == write)}
      end
      client:invoke("txn", parts)
      local answer = client:ask({type = "txn", txn = parts}, {txn = completion_of(parts, read_form)})
      for _, part in ipairs(answer and answer.txn or {}) do
        has_read = has_read or part[1] == "r" and json.encode(part[3]):find("%d")
      end
      return answer and client:finish("ok", answer.txn)
    end

    -- The weak levels allow a store that forgets everything.
    function workload.judge()
      return has_read or clients.doubt("no read has returned a value")
    end

    return workload
  end
end

workloads["txn-list-append"] = transactions("list-append", "append", clients.list_of())
workloads["txn-rw-register"] = transactions("rw-register", "w", clients.any)

-- kafka ---------------------------------------------------------------------------

local ASSIGN_CHANCE, UNSEEN_CHANCE = 1 / 64, 1 / 3
local LIFETIME, FINAL_TIME = "0..60 s", "10 s" -- of a consumer; of final polls without news

local LOGS = clients.map_of(clients.list_of(function(pair)
  return type(pair) == "table" and #pair == 2 and clients.integer(pair[1])
end))

local function raise(offsets, news)
  for key, offset in pairs(news or {}) do
    offsets[key] = math.max(offsets[key] or offset, offset)
  end
  return news
end

local committed = {} -- the highest offsets that clients have tried to commit, by key

local function list_committed(client, keys)
  local answer = client:ask({type = "list_committed_offsets", keys = keys},
                            {offsets = clients.map_of(clients.integer)})
  for key, offset in pairs(answer and answer.offsets or {}) do
    if committed[key] and offset > committed[key] + 1 then
      clients.violate("wrong offset: %s lists %d as committed for key %s, but nobody committed more than %d",
                      client.node, offset, key, committed[key])
    end
  end
  return answer
end

-- `client.offsets` has the next offset of each assigned key. As in Maelstrom, a new key
-- begins at 0, whatever was committed.
local function assign(client, keys, is_final)
  client:invoke("assign", keys)
  if is_final or list_committed(client, keys) then
    local offsets = {}
    for _, key in ipairs(keys) do
      offsets[key] = not is_final and client.offsets[key] or 0
    end
    client.offsets = offsets
    client:finish("ok")
    client.tally.ok = client.tally.ok - (is_final and 1 or 0) -- the node was not asked
  end
end

-- Returns the highest polled offset of each key, or nil after a failure.
local function poll(client)
  client:invoke("poll", {{"poll"}})
  local answer = client:ask({type = "poll", offsets = client.offsets}, {msgs = LOGS})
  local highest, logs = {}, {}
  for key, log in pairs(answer and answer.msgs or {}) do
    for _, pair in ipairs(clients.items(log)) do
      highest[key], logs[key] = math.max(highest[key] or 0, pair[1]), log
    end
  end
  raise(committed, highest)
  if not answer or next(highest) and not client:ask({type = "commit_offsets", offsets = highest}, {}) then
    return nil
  end
  for key, offset in pairs(highest) do
    client.offsets[key] = math.max(client.offsets[key] or 0, offset + 1)
  end
  client:finish("ok", {{"poll", logs}})
  return highest
end

local function append(client, key, value)
  client:invoke("send", {{"send", key, value}})
  local answer = client:ask({type = "send", key = key, msg = value}, {offset = clients.integer})
  return answer and client:finish("ok", {{"send", key, {answer.offset, value}}}) and answer.offset
end

-- Returns the keys of `last` whose offsets lie beyond those of `polled`.
local function unseen(last, polled)
  local keys = json.list()
  for key, offset in pairs(last) do
    keys[#keys + 1] = offset > (polled[key] or -1) and key or nil
  end
  return keys
end

function workloads.kafka(options)
  local draw, sent, polled = key_source(options), {}, {} -- the highest offsets, by key
  local workload = {model = "kafka:unseen"}

  function workload.operate(client)
    if now() >= (client.crash_at or 0) then
      client.offsets, client.crash_at = {}, now() + duration(LIFETIME)
    end
    if chance(ASSIGN_CHANCE) then
      local keys = chance(UNSEEN_CHANCE) and unseen(sent, polled) or {}
      assign(client, keys[1] and keys or {tostring((draw()))})
    elseif chance(0.5) then
      raise(polled, poll(client))
    else
      local key, value = draw(true)
      raise(sent, {[tostring(key)] = append(client, tostring(key), value)})
    end
  end

  function workload.conclude(client)
    local deadline, own = now() + duration(FINAL_TIME), {}
    assign(client, unseen(sent, own), true)
    local answered, singly
    repeat -- as long as the polls bring news
      local highest = poll(client)
      if highest and unseen(highest, own)[1] then
        deadline = now() + duration(FINAL_TIME)
      else
        sleep("0..400 ms")
      end
      answered = raise(own, highest) or answered
      singly = singly or not highest -- all keys at once may take longer than the time-out
      local key = singly and unseen(sent, own)[1]
      client.offsets = key and {[key] = (own[key] or -1) + 1} or client.offsets
    until answered and not unseen(sent, own)[1] or now() >= deadline
    assign(client, unseen(sent, {})) -- to see the committed offsets
    return answered
  end

  return workload
end

return workloads
