title: A write whose leader is killed before it answers takes effect once
duration: 20 s
nodes: {count: 3, program: raft-kv}
network: {links: delay 2ms}
clients:
  - timeout: 5 s
    script: |
      local kv = require "kv"
      for i = 1, 10 do
        kv.put("log", "")
        local write = spawn(kv.append, "log", "x")
        sleep(i .. " ms")
        fault{kind = "kill", nodes = "leader", duration = "100 ms"}
        await(write)
        assert(kv.get("log") == "x")
      end
