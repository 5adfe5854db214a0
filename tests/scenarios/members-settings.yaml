# A script changes the settings of running nodes and gives commands. After each step it reads the
# list of members back. The observer reads what the nodes report about their new settings.

title: Settings and commands take effect as the manual says
duration: "5 s"

nodes:
  count: 4
  program: cluster
  config:
    founders: "1"
    member_heartbeat: "400 ms"
    approval_timeout: "1 s"
    approvals_max: "2"
    join_after: "2 s"
    join_after-n4: "2200 ms"
    role-n3-n4: worker
    cpus-n2-n3: "8"
    gpus-n3: "2"
    memory: "1 KiB"
    run_tasks-n4: "off"
    reads: index
    snapshot_threshold: "20"
    snapshot_trailing: "0"
    snapshot_chunk: "512 B"

network:
  links: "delay 1ms"

disk: {jitter: "0"}

clients:
  - script: |
      local cluster, protobuf = require "cluster", require "protobuf"
      local AGENT = 9 -- CHANNEL_AGENT
      local function at(time) sleep(duration(time) - now()) end
      local function member(node) return cluster.members()[node] or {status = "unknown"} end
      local function becomes(node, status, limit)
        eventually(limit or "60 ms", function() return member(node).status == status end, "20 ms")
      end
      local function reload(node, config)
        local settings = fault{kind = "config", nodes = node, config = config}
        sleep("20 ms")
        return settings
      end
      local function restart(node) fault{kind = "kill", nodes = node}:heal() end
      local function refused(reason, done, why) assert(not done and why:find(reason), why) end

      -- Only the founder ignores join_after. A reload does not shorten the wait.
      cluster.leader("1700 ms")
      at("1700 ms")
      reload(2, {tags = "ssd"})
      assert(member(1).offer.memory == 1024)
      at("1980 ms")
      refused("has not asked", cluster.forget(2))
      becomes(2, "pending")
      at("2300 ms")
      for node, cpus in ipairs{1, 8, 8, 1} do
        local offer = member(node).offer
        assert(offer.cpus == cpus and offer.gpus == (node == 3 and 2 or 0) and offer.worker == (node > 2))
        assert(offer.slots == (node == 4 and 0 or 10) and offer.revision == 0)
      end
      send(1, "\255", AGENT)
      send(1, protobuf.encode("seedbed.cluster.Datagram", {request = "\255"}), AGENT)

      -- Node 4 may wait when node 3 takes its request back.
      becomes(4, "unknown")
      local leave = reload(3, {leave = "on"})
      becomes(3, "unknown")
      becomes(4, "pending", "420 ms")
      assert(cluster.reject(4) and cluster.reject(4))
      restart(4)
      sleep("30 ms")
      refused("rejected", cluster.approve(4))
      leave:heal()
      becomes(3, "pending")
      refused("waits for approval", cluster.drain(3))
      assert(cluster.approve(3) and cluster.approve(3))

      -- An expired request stays so until a restart, which ignores join_after.
      at("2980 ms")
      assert(member(2).status == "pending")
      becomes(2, "expired")
      sleep("450 ms")
      refused("expired", cluster.approve(2))
      restart(2)
      becomes(2, "pending")
      reload(1, {approval = "rule", approve_tags = "gpu,ssd", heartbeat = "40 ms", queue_max = 5})
      becomes(2, "active", "420 ms")

      -- A member keeps its role.
      reload(3, {["role-n3-n4"] = "voter", slots = 3, metadata = 7, probe_period = "2 s", founders = 2})
      assert(member(3).offer.slots == 3)
      restart(3)
      sleep("100 ms")
      assert(member(3).offer.worker and member(3).raft == "learner")
      reload(2, {["role-n2"] = "worker"})
      reload(2, {founders = 2, tags = "ssd"})

      -- A drain outlasts a departure, but no removal.
      assert(cluster.cordon(3) and member(3).cordoned)
      assert(cluster.drain(3) and cluster.cordon(3) and not member(3).cordoned)
      assert(cluster.resume(3) and cluster.resume(3) and cluster.cordon(3))
      leave = reload(3, {leave = "on"})
      becomes(3, "left")
      assert(member(3).draining and cluster.resume(3) and cluster.drain(3))
      assert(cluster.remove(3) and cluster.remove(3) and not member(3).draining)
      leave:heal()
      sleep("30 ms")
      refused("removed", cluster.drain(3))
      refused("is a member", cluster.forget(2))
      assert(cluster.forget(3) and cluster.forget(4))
      becomes(3, "pending", "420 ms")
      fault{kind = "kill", nodes = 3}
      assert(cluster.reject(3) and cluster.forget(3) and cluster.forget(3))
      assert(cluster.approve(4))
      reload(4, {leave = "on"})
      becomes(4, "left")
      assert(cluster.forget(4))

expect:
  safety: true
  criteria: [commits <= 115]  # a list costs no entry
  script: |
    local reports = {}
    on("config", function(report, node)
      reports[#reports + 1] = ("n%d %d %d %s"):format(node, report.changed, report.kept, report.payload or "")
    end)
    at_end("each reload is reported", function()
      local found = table.concat(reports, ",")
      assert(found == "n2 1 0 ,n3 1 0 ,n3 1 0 ,n1 4 0 ,n3 2 3 role probe_period founders,n2 1 1 role," ..
                      "n2 2 1 founders,n3 3 3 role probe_period founders,n3 3 0 ,n4 1 0 ", found)
    end)
