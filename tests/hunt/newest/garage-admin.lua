-- SPDX-License-Identifier: Apache-2.0
-- Sets up the cluster, keeps its nodes connected, changes its layout, and starts repairs.
local http, json = require "http", require "json"
local KEY, ids, peers, version = "GK" .. ("0"):rep(24), {}, {}, 0

local function call(node, name, body)
  local answer = http.request(node .. ":3903", body and "POST" or "GET", "/v2/" .. name, body, {token = "test"})
  return answer.status == 200 and answer.json or error(answer.body, 0)
end

-- All changes go to one node, since no two layouts may have the same version.
local function change_layout(without)
  local roles = {}
  for node, id in ipairs(ids) do
    roles[node] = node == without and {id = id, zone = "gateway", tags = json.list()}
      or {id = id, zone = "z" .. node, tags = json.list(), capacity = choose{1024, 1024, 2048}}
  end
  assert(call(1, "UpdateClusterLayout", {roles = roles}).version >= version)
  version = version + 1
  print("layout", version, "without", without, (pcall(call, 1, "ApplyClusterLayout", {version = version})))
end

local function make_bucket()
  pcall(call, 1, "ImportKey", {accessKeyId = KEY, secretAccessKey = ("0"):rep(64)})
  pcall(call, 1, "CreateBucket", {globalAlias = "test"})
  call(1, "AllowBucketKey", {bucketId = call(1, "GetBucketInfo?globalAlias=test").id, accessKeyId = KEY,
                             permissions = {read = true, write = true}})
end

for node in ipairs(nodes) do
  ids[node] = next(call(node, "GetNodeInfo?node=self").success)
  peers[node] = ("%s@10.0.0.%d:3901"):format(ids[node], node)
end
for node in ipairs(nodes) do call(node, "ConnectClusterNodes", peers) end
change_layout()
eventually("5 s", make_bucket, "200 ms")
while now() < duration("60 s") do
  sleep("1 s")
  for node in ipairs(nodes) do background(pcall, call, node, "ConnectClusterNodes", peers) end
  if now() > duration(config.finish) then
    sleep("10 s")
    pcall(make_bucket)
  elseif chance(config.layouts) then
    pcall(change_layout, math.random(0, #nodes))
  elseif chance(config.repairs) then
    local kind = choose{"tables", "blocks", "versions", "multipartUploads", "blockRefs", "blockRc"}
    print("repair", kind, (pcall(call, choose(nodes), "LaunchRepairOperation?node=self", {repairType = kind})))
  end
end
