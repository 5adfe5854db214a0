title: A call to one node is not repeated while that node answers pings
duration: "60 s"
nodes: {count: 1, program: ./bank.so, config: {election_timeout: 5..6 s}}
clients:
  - timeout: "8 s"
    script: |
      local services = require "services"
      sleep("7 s")
      services.bank.deposit({name = "a", amount = 1}, {node = 1})
      local applied, before = services.cluster.status().applied, now()
      fault{kind = "disk-slow", nodes = 1, amount = "7 s", duration = "1 s"}
      services.bank.deposit({name = "a", amount = 1}, {node = 1})
      assert(now() - before > duration "6 s", "the answer was not slow")
      sleep("1 s")
      local entries = services.cluster.status().applied - applied
      assert(entries == 1, "one call made " .. entries .. " log entries")
expect: {safety: true}
