# Needs: conda-forge/seaweedfs=4.18
# Shows: an acknowledged write is replaced by old
# Control: clients.0.config.vacuum=false
title: After a vacuum, volume.move of SeaweedFS replaces new contents with old ones
duration: 100 s
nodes:
  count: 3
  variables: {WEED_MASTER_VOLUME_GROWTH_COPY_1: 1}
  command: |
    weed="env/bin/weed -logtostderr"
    mkdir data
    [ $NODE != 3 ] || exec $weed master -ip n3 -peers none -mdir data -telemetry=false
    if [ $NODE = 2 ]; then # The target joins when n1 has the volume.
      sleep 30
      { sleep 5; printf 'lock\nvolume.move -source n1:8080 -target n2:8080 -volumeId 1\nunlock\n'; } | $weed shell -master n3:9333 &
    fi
    exec $weed volume -ip $NODE_NAME -dir data -master n3:9333
  share: [env]
network: {links: delay 1ms}
clients:
  - timeout: 10 s
    config: {vacuum: true}
    script: |
      local http, files = require "http", {}
      local function put(server, file, text) assert(http.request(server, "PUT", file, text).status == 201) end
      local function holds(server) return http.get("n3:9333", "/dir/lookup?volumeId=1").body:find(server) end
      for i = 1, 8 do
        files[i] = "/" .. eventually("25 s", function() return http.get("n3:9333", "/dir/assign").json.fid end, "1 s")
      end
      for i = 0, 22 do put("n1:8080", files[i % 8 + 1], "old " .. i) end -- The last key is not the newest.
      if config.vacuum then assert(http.get("n3:9333", "/vol/vacuum?garbageThreshold=0.01").status == 200) end
      eventually("50 s", function() return holds("n2:8080") end, "200 ms")
      sleep("1 s")
      for _, file in ipairs(files) do put("n2:8080", file, "new") end
      eventually("40 s", function() return not holds("n1:8080") end, "1 s")
      for _, file in ipairs(files) do
        local found = http.get("n2:8080", file).body
        assert(found == "new", "an acknowledged write is replaced by " .. found)
      end
end_when: [clients]
