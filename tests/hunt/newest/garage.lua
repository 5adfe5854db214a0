-- SPDX-License-Identifier: Apache-2.0
-- Puts, uploads in parts, deletes, gets and lists objects.
local blobs, new_owned = require "blobs", require "owned"
local s3 = require "s3" ("GK" .. ("0"):rep(24), ("0"):rep(64), "garage")
local SIZES, PREFIX, objects, wrong_list = {0, 2000, 5000, 12000}, "c" .. me.id .. "-", {}, nil

local function ask(method, target, body)
  local node = choose(nodes)
  local good, answer = pcall(s3, ("n%d:3900"):format(node), method, "/test" .. target, body,
                             {limit = chance(config.impatience) and "1..100 ms" or nil})
  print(method, target:sub(1, 40), "n" .. node, body and body:sub(1, 12) or "", good and answer.status or answer)
  if not good then error(answer, 0) end
  if answer.status < 300 or method == "GET" and answer.body:find("NoSuchKey") then return answer end
  error("timeout: " .. answer.body:gsub("failed:", ""), 0)
end
local function upload(key, bytes)
  local id = ask("POST", "/" .. key .. "?uploads=", "").body:match("<UploadId>(%x+)")
  local parts = ""
  for number, part in ipairs{bytes:sub(1, #bytes // 2), bytes:sub(#bytes // 2 + 1)} do
    local tag = eventually("3 s", function()
      return ask("PUT", ("/%s?partNumber=%d&uploadId=%s"):format(key, number, id), part)
    end, "300 ms")
    parts = parts .. ("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>"):format(number, tag.headers.etag)
  end
  ask("POST", ("/%s?uploadId=%s"):format(key, id), "<CompleteMultipartUpload>" .. parts .. "</CompleteMultipartUpload>")
end
local function write(key, in_parts)
  local name, bytes = blobs.value(SIZES)
  objects[key].owned.change({key}, name, function()
    if not in_parts then return ask("PUT", "/" .. key, bytes) end
    print("upload", key, name)
    if not pcall(upload, key, bytes) then error("timeout: an upload", 0) end
  end)
  objects[key].names[name] = #bytes
end
local function get(key, excuse)
  local answer = ask("GET", "/" .. key)
  blobs.check(objects[key].owned, key, answer.status == 200 and answer.body or nil, excuse)
end
local function list()
  local text = ask("GET", "?list-type=2&prefix=" .. PREFIX).body
  for key, object in pairs(objects) do
    local size = tonumber(text:match("<Key>" .. key:gsub("-", "%%-") .. "</Key>.-<Size>(%d+)"))
    local possible = not size and pcall(object.owned.check, {})
    for name, its_size in pairs(object.names) do
      possible = possible or size == its_size and pcall(object.owned.check, {[key] = name})
    end
    if not possible then
      print(key, "is listed with the size", size)
      wrong_list = not size and "a list lacks an object"
        or pcall(object.owned.check, {}) and "a list has a deleted object" or "a list has a wrong size"
    end
  end
end

eventually("10 s", list, "500 ms")
while now() < duration(config.finish) do
  local key = PREFIX .. math.random(config.keys)
  objects[key] = objects[key] or {owned = new_owned(), names = {}}
  local function read() get(key, 1) end
  local good, why = pcall(choose{read, read, read, list, write, write, function() write(key, true) end,
    function() objects[key].owned.change({key}, false, ask, "DELETE", "/" .. key) end}, key)
  assert(good or why:find("failed:") or why:find("timeout:"), why)
  sleep(config.think)
end

local good, why = pcall(eventually, "200 s", function() ask("PUT", "/last", ("x"):rep(5000)) end, "3 s")
if not good then print(why) return blobs.wrong("writes keep failing") end
sleep(config.later)
for key in pairs(objects) do
  good, why = pcall(eventually, "200 s", function() get(key, 1) end, "5 s")
  if not good then print(key, why) return blobs.wrong("an object stays unreadable", 2) end
end
if wrong_list then blobs.wrong(wrong_list, 1) end
