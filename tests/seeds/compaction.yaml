# Each entry has a log file of its own, and the clients write in bursts. A snapshot
# follows each burst and removes several files. No SYNC makes that durable before
# the next burst, so most power losses undo some of the removals.
duration: "3 s"
nodes:
  count: 1
  config: {snapshot_threshold: "6", snapshot_trailing: "0", segment_size: "128 B",
           election_timeout: "10..20 ms", heartbeat: "5 ms"}
clients:
  - script: |
      local kv = require "kv"
      for _ = 1, 10 do
        for _ = 1, 8 do spawn(function() kv.put("key", ("x"):rep(128)) end) end
        sleep("150 ms")
        fault{kind = "crash", nodes = "n1", ["for"] = "1 ms"}
        sleep("100 ms")
      end
