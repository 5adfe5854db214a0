-- SPDX-License-Identifier: Apache-2.0
-- A workload over the data types of Redis, and a comparison of servers. Kvrocks refuses some of the commands.
local resp, mix = require "resp", {}

-- One of the alternatives a|b is drawn, and _ is a space. @h is a key of the family h, and @? of any.
-- $f is a field, $v a value, $n a count, $i an index, $t a time to live, $T a time, $d the id of an entry,
-- $g a group, $c a consumer, $u a new name, and $r a recent one.
local FAMILIES = {
  s = [[SET @s $v |NX|XX|IFEQ_$v|IFNE_$v |GET |PX_$t|PXAT_$T|KEEPTTL; APPEND @s $v; SETRANGE @s $n $v; GETDEL @s
    GETSET @s $v
    INCRBY|INCRBYFLOAT @s $i; GETEX @s PX_$t|PXAT_$T|PERSIST; MSET|MSETNX @s $v @s $v; DELEX @s IFEQ|IFNE $v
    MSETEX 2 @s $v @s $v |NX|XX PX_$t|PXAT_$T|KEEPTTL
    INCREX @s BYINT|BYFLOAT $i |SATURATE |UBOUND_$n |PX_$t|PXAT_$T|PERSIST |ENX]],
  b = [[SETBIT @b $n$n$n 0|1; BITFIELD @b SET|INCRBY u8|i13 $n$n $i; BITOP AND|OR|XOR|DIFF|ONE @b @b @b]],
  p = [[PFADD @p $v $v; PFCOUNT @p @p; PFMERGE @p @p]],
  h = [[HSET @h $f $v |$f_$v; HDEL @h $f; HINCRBY|HINCRBYFLOAT @h $f $i; HSETNX @h $f $v; HRANDFIELD @h $i; HGETALL @h
    HPEXPIRE @h $t |NX|XX|GT|LT FIELDS 2 $f $f; HPEXPIREAT @h $T FIELDS 2 $f $f; HPERSIST|HGETDEL @h FIELDS 2 $f $f
    HGETEX @h |PX_$t|PXAT_$T|PERSIST FIELDS 2 $f $f; HSETEX @h ||FNX|FXX |PX_$t|PXAT_$T|KEEPTTL FIELDS 2 $f $v $f $v]],
  l = [[LPUSH|RPUSH @l $v |$v_$f; LPOP|RPOP @l |$n; LSET|LREM @l $i $v; LTRIM @l $i $i; LINSERT @l BEFORE|AFTER $f $v
    BLPOP|BRPOP @l @l 0.2; BLMOVE @l @l LEFT|RIGHT LEFT|RIGHT 0.2; BLMPOP 0.2 2 @l @l LEFT COUNT $n
    SORT @l|@e ALPHA STORE @l]],
  e = [[SADD @e $f $f |$v; SREM @e $f; SPOP @e |$n; SMOVE @e @e $f; SUNIONSTORE|SINTERSTORE|SDIFFSTORE @e @e @e]],
  z = [[ZADD @z |NX|XX|GT|LT $i $f $i $v; ZINCRBY @z $i $f; ZREM @z $f; ZPOPMIN|ZPOPMAX @z $n; BZPOPMIN @z @z 0.2
    ZREMRANGEBYRANK|ZREMRANGEBYSCORE @z $i $i; ZRANGESTORE @z @z $i $i; GEOADD @z $i $i $f
    ZUNIONSTORE|ZINTERSTORE @z 2 @z @z|@e |AGGREGATE_MIN|AGGREGATE_COUNT]],
  x = [[XADD @x * $f $v; XADD @x * $f $v; XADD @x |DELREF|ACKED MAXLEN_$n|MAXLEN_~_$n|MINID_$d * $f $v; XDEL @x $d
    XADD @x IDMPAUTO_p1|IDMP_p2_$f * $f $v; XCFGSET @x IDMP-DURATION|IDMP-MAXSIZE $n; XSETID @x $d
    XTRIM @x MAXLEN_$n|MAXLEN_~_$n|MINID_$d |DELREF|ACKED; XDELEX @x |DELREF|ACKED IDS 2 $d $d
    XGROUP CREATE @x $g 0|$ MKSTREAM; XGROUP CREATE @x $g 0 MKSTREAM; XGROUP SETID @x $g 0|$|$d; XGROUP DESTROY @x $g
    XGROUP CREATECONSUMER|DELCONSUMER @x $g $c; XREADGROUP GROUP $g $c |COUNT_$n STREAMS @x >
    XREADGROUP GROUP $g $c BLOCK 200 STREAMS @x >
    XREADGROUP GROUP $g $c |COUNT_$n NOACK STREAMS @x >; XREADGROUP GROUP $g $c CLAIM $n$n STREAMS @x >
    XACK @x $g $d $d; XACKDEL @x $g |DELREF|ACKED IDS 2 $d $d; XNACK @x $g SILENT|FAIL|FATAL IDS 2 $d $d |FORCE
    XCLAIM @x $g $c $n$n $d $d |FORCE |JUSTID; XAUTOCLAIM @x $g $c $n$n 0 COUNT $n
    XREADGROUP GROUP $g $c STREAMS @x 0]],
  a = [[ARSET @a $n|$n$n|$n$n$n$n $v $v; ARMSET @a $n $v $n$n $v; ARINSERT @a $v $v; ARRING @a $n $v $v; ARSEEK @a $n$n
    ARDEL @a $n $n; ARDELRANGE @a $n $n|$n$n$n; ARLASTITEMS @a $n]],
  v = [[VADD @v VALUES 2 $i $i $u |SETATTR_{"a":$n}; VADD @v VALUES 2 $i $i $f; VADD @v VALUES 2 $i $i $u CAS
    VREM @v $r
    VSETATTR @v $r {"a":$n}; VSIM @v VALUES 2 $i $i]],
}
local ANY = [[DEL|UNLINK @?; PEXPIRE @? $t |NX|GT|LT; PEXPIREAT @? $T; PERSIST @?; RENAME|RENAMENX @? @?
  COPY @? @? |REPLACE]]

local strict = chance("5%")
local families, templates, ids, keys, names, epoch = {}, {}, {"0-1"}, math.random(2), 0, nil

-- Draws some of the families, and some of their commands. A run that is not strict leaves out those that match
-- a pattern in `avoided`, because they meet a known bug.
local function draw(avoided)
  local function add(text)
    for line in text:gmatch("[^;\n]+") do
      local wanted = chance("60%")
      for _, pattern in ipairs(strict and {} or avoided) do wanted = wanted and not line:find(pattern) end
      templates[#templates + 1] = wanted and line or nil
    end
  end
  while #templates < 3 do
    for name, text in pairs(FAMILIES) do
      if chance("25%") then families[#families + 1] = name; add(text) end
    end
  end
  add(ANY)
end

local function life() return chance("70%") and math.random(1500) or 10000000 + math.random(1000) end
local DRAW = {
  f = function() return choose{"f", ""} .. math.random(5) end,
  v = function()
    return choose{math.random(5), "f" .. math.random(5), ("long"):rep(math.random(chance("5%") and 3000 or 30))}
  end,
  n = function() return math.random(9) end,
  i = function() return math.random(-5, 5) end,
  g = function() return "g" .. math.random(2) end,
  c = function() return "c" .. math.random(2) end,
  d = function() return ids[math.max(1, #ids + 1 - math.random(10))] end,
  u = function() names = names + 1; return names end,
  r = function() return names - math.random(0, 9) end,
  t = life,
  T = function() return epoch + now() // 1000000 + life() - 300 end,
}

function mix.expand(template, tag)
  local words = {}
  for word in template:gmatch("%S+") do
    local options = {}
    for option in (word .. "|"):gmatch("(.-)|") do options[#options + 1] = option end
    word = choose(options):gsub("%$(%a)", function(name) return DRAW[name]() end):gsub("@(.)", function(name)
      return ("{%s}%s%d"):format(tag, name == "?" and choose(families) or name, math.random(keys))
    end)
    for part in word:gmatch("[^_]+") do words[#words + 1] = part end
  end
  return words
end

mix.servers = {}
for node in ipairs(nodes) do mix.servers[node] = resp.client(("n%d:6379"):format(node)) end
function mix.info(node, name) return mix.servers[node]:call("INFO", "replication"):match(name .. ":(%S+)") end

-- If `wanted`, the operator of this run may send these commands to any node, or call these functions with it.
local actions = {}
function mix.may(wanted, ...)
  for _, action in ipairs{...} do actions[#actions + 1] = wanted and chance("60%") and action or nil end
end
local function operate(finish)
  while #actions > 0 and now() < duration(finish) do
    local node, action = choose(nodes), choose(actions)
    if type(action) == "function" then action(node) else
      local words = mix.expand(action)
      print(node, table.concat(words, " "),
            select(2, pcall(mix.servers[node].call, mix.servers[node], table.unpack(words))))
    end
    sleep(config.admin)
  end
end

-- Sends commands for these hash tags until `finish`, and appends numbers to a list for each tag.
-- Returns the acknowledged numbers by tag.
function mix.run(tags, finish, avoided)
  draw(avoided)
  epoch = mix.servers[1]:call("TIME")[1] * 1000 - now() // 1000000
  local owners, acknowledged, number, operator = {}, {}, 0, spawn(operate, finish)
  for _, tag in ipairs(tags) do owners[tag], acknowledged[tag] = 1, {} end
  local function ask(tag, commands)
    local good, replies = pcall(function() return mix.servers[owners[tag]]:pipeline(commands) end)
    for _, reply in ipairs(good and replies or {{error = "READONLY"}}) do
      local why = type(reply) == "table" and reply.error or ""
      owners[tag] = tonumber(why:match("^MOVED.*%.(%d+):")) or why:find("^READONLY") and choose(nodes) or owners[tag]
      if type(reply) == "string" and reply:find("^%d+%-%d+$") then ids[#ids + 1] = reply end
    end
    return good and replies[1]
  end
  load{users = 4, think = config.think, duration = duration(finish) - now(), grace = "20 s", mix = {
    commands = {4, function()
      local tag, commands = choose(tags), {}
      for index = 1, math.random(5) do
        local words = mix.expand(choose(templates), tag)
        if chance("5%") then
          words = {"EVAL", "return redis.call(unpack(ARGV))", 1, "{" .. tag .. "}", table.unpack(words)}
        end
        commands[index] = words
      end
      if chance("15%") then table.insert(commands, 1, {"MULTI"}); table.insert(commands, {"EXEC"}) end
      return ask(tag, commands) ~= false
    end},
    append = function()
      number = number + 1
      local tag, own = choose(tags), tostring(number)
      if not math.type(ask(tag, {{"RPUSH", "{" .. tag .. "}numbers", own}})) then return false end
      table.insert(acknowledged[tag], own)
    end}}
  await(operator)
  return acknowledged
end

-- Checks that a server has the acknowledged numbers of a tag if it must be durable, and none twice.
function mix.check(node, tag, numbers, durable)
  local found = {}
  for _, number in ipairs(mix.servers[node]:call("LRANGE", "{" .. tag .. "}numbers", 0, -1)) do
    assert(not found[number], "a write is applied twice")
    found[number] = true
  end
  for _, number in ipairs(durable and numbers or {}) do
    assert(found[number], "an acknowledged write is lost: " .. number)
  end
end

local READ = {string = "GET @", hash = "HGETALL @", list = "LRANGE @ 0 -1", set = "SMEMBERS @",
              zset = "ZRANGE @ 0 -1 WITHSCORES",
  stream = "XRANGE @ - +", array = "ARSCAN @ 0 100000", vectorset = "VRANGE @ - + -1"}

-- Returns a table with all that clients can read from a server. Its keys are like "KEY: ASPECT".
function mix.dump(node)
  local server, all = mix.servers[node], {}
  local function call(...) return server:pipeline{{"READONLY"}, {...}}[2] end
  local function text(value)
    if type(value) ~= "table" then return tostring(value) end
    local parts = {value.error}
    for index, item in ipairs(value) do parts[index] = text(item) end
    return "[" .. table.concat(parts, " ") .. "]"
  end
  local function map(list)
    local found = {}
    for at = 1, #list, 2 do found[list[at]] = list[at + 1] end
    return found
  end
  for _, key in ipairs(server:call("KEYS", "*")) do
    local kind = call("TYPE", key)
    assert(type(kind) == "string", "a server has a key that it does not serve")
    local function note(aspect, value, part)
      all[("%s %s: %s of a %s"):format(key, part or "", aspect, kind)] = text(value)
    end
    local value = call(table.unpack(mix.expand((READ[kind] or "EXISTS @"):gsub("@", key), nil)))
    if kind == "set" then table.sort(value) end
    if kind == "array" then note("the cursor", call("ARNEXT", key)) end
    note("the expiry", call("PEXPIRETIME", key))
    if kind ~= "hash" then note("the content", value) end
    for field, item in pairs(kind == "hash" and map(value) or {}) do
      note("a field", item, field)
      note("a field's expiry", call("HPEXPIRETIME", key, "FIELDS", 1, field), field)
    end
    for _, name in ipairs(kind == "vectorset" and value or {}) do
      note("an element", {call("VEMB", key, name), call("VGETATTR", key, name)}, name)
    end
    if kind == "stream" then note("the last id", map(call("XINFO", "STREAM", key))["last-generated-id"]) end
    for _, group in ipairs(kind == "stream" and call("XINFO", "GROUPS", key) or {}) do
      group = map(group)
      for _, name in ipairs{"last-delivered-id", "lag", strict and "consumers" or nil} do
        note(name, group[name], group.name)
      end
      for _, entry in ipairs(call("XPENDING", key, group.name, "-", "+", 1000)) do
        note("a pending entry", {entry[2], entry[4]}, group.name .. " " .. entry[1])
      end
    end
  end
  return all
end

-- Raises an error if two dumps differ.
function mix.compare(one, other, when)
  for _, dump in ipairs{one, other} do
    for name in pairs(dump) do
      if one[name] ~= other[name] then
        print(name, tostring(one[name]):sub(1, 300), "~=", tostring(other[name]):sub(1, 300))
        local how = one[name] and other[name] and "differs" or one[name] and "is missing" or "is extra"
        error(("%s %s %s"):format(name:match(": (.*)"), how, when), 0)
      end
    end
  end
end

-- Waits until the short times to live are over. Then checks that this fault, at all nodes,
-- does not change a node's data.
function mix.restart(node, kind)
  local before = eventually("40 s", function()
    local dump, time = mix.dump(node), mix.servers[node]:call("TIME")[1]
    for name, value in pairs(dump) do
      local expiry = name:find("expiry") and tonumber(value:match("^%[?(%-?%d+)")) -- -2: expired during the dump
      assert(not expiry or expiry == -1 or expiry > (time + 1000) * 1000, "a key does not expire")
    end
    return dump
  end, "2 s")
  fault{kind = kind, nodes = "all", amount = kind == "stop" and "30 s" or nil}:heal()
  sleep("3 s")
  mix.compare(before, eventually("40 s", function() return mix.dump(node) end, "1 s"), "after a restart")
end

return mix
