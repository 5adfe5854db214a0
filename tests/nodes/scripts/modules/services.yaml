title: The module services, against the bank
duration: "60 s"
nodes: {count: 3, program: ./bank.so}
network: {links: "delay 2ms"}
clients:
  - on: n2
    script: |
      assert(require("services").cluster.status().node == 2)
      assert(require("services").cluster.status(nil, {node = 3}).node == 3)
  - timeout: "3 s"
    script: |
      local services = require "services"
      local bank = services.bank
      local function raises(text, ...)
        local ok, problem = pcall(...)
        assert(not ok and problem:find(text, 1, true), problem)
      end

      assert(bank.deposit{name = "a", amount = 1000}.balance == 1000)
      assert(services.call("bank.deposit", {name = "b"}).name == "b")
      raises("(bank.account): failed: not_found: ", bank.account, {name = "c"})
      raises("failed: invalid: amount: expected", bank.deposit, {amount = -1})
      raises("failed: invalid: only a query", bank.deposit, {}, {stale = true})
      raises("failed: unknown_operation", services.no.such)
      raises("found the node 4, expected 1 to 3", bank.account, {}, {node = 4})
      raises("found the option nod,", bank.account, {}, {nod = 1})
      assert(services.refusal(bank.account, {name = "a"}, {tenant = "t"}) == "forbidden")
      assert(services.refusal(bank.account, {name = "a"}) == nil)

      -- Casts take no time, and are neither lost nor doubled.
      local pay = {from = "a", to = "b", amount = 1}
      local events = services.watch("bank.>")
      local before = now()
      services.cast("bank.transfer", {from = print})
      for _ = 1, 250 do services.cast("bank.transfer", pay) end
      assert(now() == before)
      for _ = 1, 250 do assert(events:next("1 s").data.amount == 1) end
      before = now()
      assert(select(2, events:next("5 s")) == "timeout")
      assert(now() - before >= duration "5 s" and now() - before < duration "5.1 s")
      assert(services.watch("bank.*", {after = 249}):next(0).id == 250)

      -- A long wait goes on at another node if its node falls silent.
      for _, node in ipairs(nodes) do
        local waiter = spawn(events.next, events, "30 s")
        sleep("100 ms")
        local pause = fault{kind = "pause", nodes = node, duration = "20 s"}
        bank.transfer(pay)
        assert(await(waiter, "3 s").topic == "bank.transferred")
        pause:heal()
        sleep("1 s")
      end

      -- It ends at its time, although its request is sent again.
      before = now()
      local waiter = spawn(services.refusal, services.cluster.watch,
                           {pattern = "none", after = 253}, {wait = "4 s", node = 1})
      sleep("1 s")
      fault{kind = "kill", nodes = 1, duration = "500 ms"}
      assert(await(waiter) == "timeout" and now() - before < duration "4.1 s")

      -- Without a quorum, a node still answers stale queries.
      fault{kind = "kill", nodes = {2, 3}, duration = "50 s"}
      spawn(raises, ": timeout: ", bank.transfer, pay)
      sleep("2 s")
      assert(bank.account({name = "b"}, {stale = true}).balance == 253)
      assert(services.cluster.status(nil, {node = 1}).mode == "safe_mode")
      raises(": timeout: ", bank.account, {name = "b"}, {stale = true, node = 2, limit = "1 s"})
expect: {safety: true}
