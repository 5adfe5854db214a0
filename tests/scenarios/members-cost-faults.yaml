# What members cost when the leader is hard to reach. The founder wants to leave, and may when
# node 4 votes. Node 5 is never approved, so Raft does not tell it of the new leader. Then the
# leader's disk stalls. At last two workers stop: one reaches the leader late, and one never.

title: Members that search their leader without waste
duration: "10 s"

nodes:
  count: 6
  program: cluster
  config:
    founders: "1"
    approval: rule
    approve_tags: trusted
    tags-n2-n4: trusted
    role-n2-n3: worker
    join_after: "600 ms"
    join_after-n4: "2100 ms"
    join_after-n6: "3500 ms"
    member_heartbeat: "500 ms"
    offline_after: "1200 ms"
    leave_on_stop: "on"

network:
  links: "delay 1ms"

disk: {jitter: "0"}

faults:
  timed:
    - {at: "850 ms", kind: config, nodes: n1, config: {leave: "on"}}
    - {at: "5 s", kind: disk-slow, nodes: n4, amount: "1500 ms", for: "500 ms"}
    - {at: "7500 ms", kind: partition, nodes: n2, for: "400 ms"}
    - {at: "7600 ms", kind: stop, nodes: n2, amount: "450 ms"}
    - {at: "8500 ms", kind: partition, nodes: n3}
    - {at: "8600 ms", kind: stop, nodes: n3, amount: "810 ms"}
    - {at: "9500 ms", kind: stop, nodes: n5, amount: "10 ms"}

expect:
  safety: true
  criteria:
    - members-departed >= 2
    - members-offline <= 1
    - member-heartbeats >= 46
    - member-datagrams <= 218
    - commits <= 137
    - node_inputs <= 2320
    - group-size <= 1
    - late_stops <= 0
  script: |
    local known, stopped = {}, {}
    on("service.event", function(fact)
      local node = fact.payload:byte(4) -- Event.node in proto/cluster.proto
      known[node] = known[node] or now()
    end)
    on("node.stop", function(_, node) stopped[node] = now() end)
    on("view.start", function(_, node) assert(node <= 4, "only members take part in SWIM") end)
    at_end("a new node finds the founder at once, and another leader with four attempts", function()
      return known[4] < duration("2110 ms") and known[6] < duration("4110 ms")
    end)
    at_end("a worker tries to leave for 800 ms", function() return stopped[3] >= duration("9400 ms") end)
