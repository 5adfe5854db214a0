# The datagram with a small entry is late. A large entry follows by stream, which is
# faster. The leader has to hold it back, because the follower would refuse it.

title: Two Raft nodes, and a stream that is faster than a datagram
duration: "2 s"
nodes: {count: 2}
clients:
  - script: |
      local kv = require "kv"
      sleep("1 s")
      kv.put("leader", "found")
      fault{kind = "link", nodes = "leader", to = "followers", netem = "delay +100ms", ["for"] = "10 ms"}
      sleep("8 ms")
      spawn(function() kv.put("small", "x") end)
      sleep("3 ms")
      kv.put("large", ("x"):rep(70 * 1024))
expect: {criteria: [outage <= 500 ms]}
