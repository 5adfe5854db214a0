# A script reads the health of the members while voters fail, and asks for removals that the
# quorum allows or forbids. Heartbeats are rare, so the leader has to notice failures by itself.

title: The list of members shows failures, and guards the quorum
duration: "8 s"

nodes:
  count: 4
  program: cluster
  config:
    founders: "3"
    acquainted: "3"
    approval: auto
    role-n4: worker
    leave_on_stop: "on"
    member_heartbeat: "1500 ms"
    offline_after: "3 s"
    probe_period: "200 ms"
    probe_timeout: "50 ms"

network:
  links: "delay 1ms"

clients:
  - start: "1500 ms"
    script: |
      local cluster = require "cluster"
      local function soon(limit, node, field, value)
        eventually(limit, function() return cluster.members()[node][field] == value end, "100 ms")
      end
      local function refused(reason, done, why) assert(not done and why:find(reason), why) end
      local leader = cluster.leader()
      local one, other = leader % 3 + 1, (leader + 1) % 3 + 1
      for node = 1, 4 do
        soon("1 s", node, "swim", "alive")
        assert(not cluster.members()[node].unheard)
      end

      -- A voter that stops does not leave. Without it, both others are needed.
      fault{kind = "stop", nodes = one}
      fault{kind = "kill", nodes = 4}
      soon("350 ms", one, "swim", "left")
      soon("500 ms", one, "unheard", true)
      assert(not cluster.members()[4].unheard)
      refused("too few other voters", cluster.remove(other))
      soon("3200 ms", one, "offline", true)
      refused("too few other voters", cluster.remove(leader))
      for _, node in ipairs{4, one, other} do
        assert(cluster.remove(node))
        soon("300 ms", node, "status", "removed")
      end
      refused("last voter", cluster.remove(leader))

expect:
  safety: true
  criteria: [commits <= 112, node_inputs <= 1600, member-silence.max <= 3020 ms]
  script: |
    local starts, views = latest("view.start"), {}
    on("view", function(view, node) views[node] = view.member == node and view.state or views[node] end)
    at_end("founders are in SWIM from the start", function()
      return starts[1].known == 3 and starts[2].known == 3 and starts[3].known == 3 and starts[4].known == 0
    end)
    at_end("the stopped voter and the removed one have left SWIM", function()
      local LEFT, left = 4, 0
      for node = 1, 3 do left = left + (views[node] == LEFT and 1 or 0) end
      return left == 2
    end)
