-- SPDX-License-Identifier: Apache-2.0
-- Creates, replaces, deletes and reads files, and starts vacuums.
local http, blobs, new_owned = require "http", require "blobs", require "owned"
local SIZES, EXCUSE = {0, 100, 3000, 20000}, not config.fsync and 1 or nil -- No deletion is synced.
local files, places, collection = {}, {}, ""

local function ask(address, method, path, body)
  local answer = http.request(address, method, path, body)
  if answer.status >= 300 and (answer.status ~= 404 or method ~= "GET") then
    error(("timeout: %s %d %s"):format(method, answer.status, answer.body:gsub("failed:", "")), 0)
  end
  return answer
end
local function master(path)
  return assert(ask(choose{"n1:9331", "n2:9332", "n3:9333"}, "GET", path).json, "failed: no JSON")
end

-- As the manual advises, the client remembers where a volume is.
local function servers(file, fresh)
  local volume = file.id:match("%d+")
  if fresh or not places[volume] then
    places[volume] = master("/dir/lookup?volumeId=" .. volume).locations or error("failed: no such volume", 0)
  end
  return places[volume]
end
local function change(file, method, server, name, bytes)
  local good, why
  file.owned.change({file.id}, name, function()
    good, why = pcall(ask, server, method, ("/%s?fsync=%s"):format(file.id, config.fsync), bytes)
    print(method, file.id, name, server, good or why)
    if not good then error(why, 0) end
  end)
  file.deleted = file.deleted or not name and (good or not why:find("failed:"))
  if not good then error(why, 0) end
end
local function create()
  local answer = master("/dir/assign?collection=" .. collection)
  local file = {id = answer.fid, owned = new_owned("30 s")} -- TCP can deliver a copy long after the faults
  table.insert(files, file)
  fact("assigned", {key = file.id:sub(1, -9)}) -- The rest is a random cookie.
  change(file, "PUT", answer.url, blobs.value(SIZES))
  file.acknowledged = true
end
local function read(file, server)
  local answer = ask(server, "GET", "/" .. file.id)
  if answer.status == 404 then -- That is also the answer of a server that has lost track of the volume.
    local status = ask(server, "GET", "/status").body
    if not status:find('"Id":' .. file.id:match("%d+,")) and not file.deleted then
      error("failed: no such volume", 0)
    end
  end
  if not pcall(file.owned.check, {[file.id] = answer.body:match("^%S+")}) then print("GET", file.id, server) end
  blobs.check(file.owned, file.id, answer.status == 200 and answer.body or nil, file.deleted and 1 or EXCUSE)
end

eventually("30 s", create, "1 s")
while now() < duration(config.finish) do
  local file = choose(files)
  local function server() return choose(servers(file, chance("20%"))).url end
  local function get() read(file, server()) end
  local good, why = pcall(chance(config.vacuums) and function() master("/vol/vacuum?garbageThreshold=0.01") end
    or choose{create, get, get, get,
    config.updates and function() change(file, "PUT", server(), blobs.value(SIZES)) end or create,
    function() change(file, "DELETE", server(), false) end})
  assert(good or why:find("failed:") or why:find("timeout:"), why)
  sleep(config.think)
end

-- A server can remember for ten minutes that a replica was away. A new collection has new volumes.
local function create_ten()
  local good, why = pcall(function() for _ = 1, 10 do create() end end)
  if good then return end
  if config.new_volumes and why:find("replication copy count") then collection = collection .. "x" end
  error(why, 0)
end

local good, why = pcall(eventually, "90 s", create_ten, "3 s")
for _, file in ipairs(files) do
  local found, reason = pcall(eventually, "100 s", function() -- gRPC notices a dead peer after 80 s.
    for _, server in ipairs(file.acknowledged and servers(file, true) or {}) do read(file, server.url) end
  end, "2 s")
  if not found then print(file.id, reason) blobs.wrong("a file stays unreadable", EXCUSE) break end
end
if not good then print(why) blobs.wrong("writes keep failing") end
