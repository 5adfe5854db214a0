title: Each call of the module kv, also when it is repeated or abandoned
duration: 40 s
nodes:
  count: 5
  program: raft-kv
  config: {session_timeout: 10 s}
clients:
  - timeout: 3 s
    script: |
      local kv = require "kv"
      local function fails(pattern, ...)
        local ok, message = pcall(...)
        assert(not ok and message:find(pattern), message)
      end

      -- The first write goes to a leader that cannot commit it.
      assert(kv.get("a") == nil)
      local cut = fault{kind = "partition", groups = {{"leader"}, "rest"}}
      kv.append("a", "x")
      cut:heal()
      assert(kv.get("a") == "x")

      assert(kv.cas("b", nil, 1) and kv.cas("b", 1, ""))
      assert(select(2, kv.cas("b", nil, 2)) == "")
      assert(kv.delete("b") == true and kv.delete("b") == false)
      assert(select(2, kv.cas("b", "", 2)) == nil)
      kv.put("\0\255", ("v"):rep(1 << 20))
      assert(#kv.get("\0\255") == 1 << 20)
      fails("expected a key", kv.get, "")
      fails("found nil, expected a value", kv.put, "a")
      fails("1048577 bytes", kv.put, "a", ("v"):rep((1 << 20) + 1))

      -- A cancelled call goes on.
      local task = spawn(kv.append, "a", "y")
      sleep(0)
      cancel(task)
      eventually("1 s", function() return kv.get("a") == "xy" end)

      -- The session expires meanwhile.
      sleep("25 s")
      kv.append("a", "z")
      assert(kv.get("a") == "xyz")

      local tasks = {}
      for i = 1, 2000 do tasks[i] = spawn(kv.put, i, i) end
      for _, each in ipairs(tasks) do await(each) end

      local pause = fault{kind = "pause", nodes = "all"}
      local began = now()
      fails("timeout.*may have happened", kv.put, "a", "late", "100 ms")
      assert(now() - began == duration("100 ms"))
      pause:heal()
      fault{kind = "kill", nodes = "all"}
      sleep("100 ms")
      fails("timeout.*has not happened", kv.put, "a", "never", "100 ms")
expect:
  linearizable: true
