# Needs: conda-forge/garage=2.2.0
# Shows: neither the old object nor the new one: status 404
# Control: clients.0.config.gives_up=false
title: Garage loses an object if a client gives up while it overwrites it
duration: 60 s
nodes:
  count: 3
  command: exec env/bin/garage -c garage.toml server
  share: [env]
  texts:
    garage.toml: |
      metadata_dir = "meta"
      data_dir = "data"
      lmdb_map_size = "64MiB"
      replication_factor = 3
      block_size = 4096
      rpc_bind_addr = "0.0.0.0:3901"
      rpc_public_addr = "$NODE_IP:3901"
      rpc_secret = "0000000000000000000000000000000000000000000000000000000000000000"
      s3_api = {api_bind_addr = "0.0.0.0:3900", s3_region = "garage"}
      admin = {api_bind_addr = "0.0.0.0:3903", admin_token = "test"}
network: {links: delay 5ms}
clients:
  - start: 1 s
    timeout: 5 s
    config: {gives_up: true}
    script: |
      local ID, SECRET, OLD, NEW = "GK" .. ("0"):rep(24), ("0"):rep(64), ("o"):rep(8192), ("n"):rep(8192)
      local http, s3, peers, roles = require "http", require "s3" (ID, SECRET, "garage"), {}, {}
      local function admin(node, name, body)
        local answer = http.request(node .. ":3903", body and "POST" or "GET", "/v2/" .. name, body, {token = "test"})
        return assert(answer.status == 200 and answer.json, answer.body)
      end
      for node in ipairs(nodes) do
        local id = next((admin(node, "GetNodeInfo?node=self").success))
        peers[node] = ("%s@10.0.0.%d:3901"):format(id, node)
        roles[node] = {id = id, zone = "z" .. node, tags = {"node"}, capacity = 1024}
      end
      for node in ipairs(nodes) do admin(node, "ConnectClusterNodes", peers) end
      admin(1, "UpdateClusterLayout", {roles = roles})
      admin(1, "ApplyClusterLayout", {version = 1})
      sleep("2 s")
      admin(1, "ImportKey", {accessKeyId = ID, secretAccessKey = SECRET})
      admin(1, "AllowBucketKey", {bucketId = admin(1, "CreateBucket", {globalAlias = "test"}).id, accessKeyId = ID,
                                  permissions = {read = true, write = true}})
      for patience = 100, 20, -4 do -- One of these limits ends the PUT in its last step.
        local path = "/test/key" .. patience
        assert(s3("n1:3900", "PUT", path, OLD).status == 200)
        pcall(s3, "n1:3900", "PUT", path, NEW, {limit = config.gives_up and patience .. " ms" or nil})
        sleep("1 s")
        local read = s3("n2:3900", "GET", path)
        assert(read.body == OLD or read.body == NEW, "neither the old object nor the new one: status " .. read.status)
      end
end_when: [clients]
