title: Limits of arguments, places of errors, files and the end of a node
duration: 10 s
network: {links: delay 1ms}
nodes:
  count: 2
  script: |
    if me.incarnation == 1 then
      for _, name in ipairs{"", ".", "..", "A", "a/b", ("n"):rep(32)} do
        assert(select(2, pcall(disk.write, name, "")):find("expected a file name"))
      end
      for _, name in ipairs{"a", "gone", ("n"):rep(31)} do disk.write(name, "a longer text") end
      disk.write("a", "text")
      disk.rename("a", "b")
      disk.remove("gone")
      assert(disk.sync("b"))
    else
      assert(disk.read("b") == "text" and not disk.read("a") and not disk.read("gone"))
      count("files_read")
      assert(select(2, pcall(require, "kv")):find("only the script of a client"))
    end
    listen(function(stream)
      for bytes in function() return (stream:read()) end do stream:write(bytes) end
    end, ":65535")
    while true do
      local order, from = receive()
      if order == "halt" then halt("on\norder") end
      if order == "write" then disk.append("c", "x") end
      send(from, order == "write" and select(2, disk.sync("c")) or order)
    end
clients:
  - name: test
    script: |
      local function raises(pattern, ...)
        local good, message = pcall(...)
        assert(not good and message:find(pattern), message)
      end
      local function reports(text, f) raises(": limits%-tour.yaml:" .. text .. "$", eventually, 1, f) end

      reports("39: assertion failed: reports.* end%)", function() assert(me.id == 0) end)
      reports("40: a:b: c", function() error("a:b: c", 0) end)
      reports("41: a:1:c", function() error("a:1:c", 0) end)
      reports("42: attempt to .*", function() mailbox().take() end)
      raises("ns: other:1: text$", eventually, 1, function() error("other:1: text", 0) end)

      assert(duration(1) == 1 and duration(1000.5) == 1000 and duration("7..7 ns") == 7)
      assert(duration(1e30) == duration(math.maxinteger) and duration(1e30) > duration("3650 d"))
      for _, time in ipairs{999.5, true, "100000 d"} do raises("expected a time", duration, time) end
      for _ = 1, 30 do assert(math.abs(duration("10..12 ns") - 11) <= 1) end
      for _, id in ipairs{0, 1.5, 4} do raises("client from 1 to 3$", send, id, "x") end
      raises("expected a channel", send, 1, "x", 0)
      raises("use a stream", send, 1, ("x"):rep(61441), 40)
      send(1, ("x"):rep(61440), 40)

      -- Equal deadlines keep their order. A value for a task that has given up stays in the mailbox.
      local last, box = 0, mailbox()
      for i = 1, 20 do
        spawn(function()
          assert(not box:take("1 ms") and last == i - 1)
          last = i
          assert(not receive("2 ms"))
        end)
      end
      sleep("2 ms")
      box:put("late")
      assert(last == 20 and box:take(0) == "late")
      for _ = 1, 101 do cancel(spawn(sleep, "1 h")) end
      sleep("2 ms")

      local stream = assert(connect("n1:65535"))
      for _, bytes in ipairs{"", "a"} do stream:write(bytes) end
      assert(stream:read(nil, "1 s") == "a")
      stream:close()

      local function answer(node, order)
        send(node, order)
        return (receive("100 ms"))
      end
      sleep("100 ms")
      fault{kind = "kill", nodes = 1}:heal()
      fault{kind = "disk-full", nodes = 1}
      assert(answer(1, "write") == "ENOSPC")
      fact("ending")
      assert(not answer(1, "halt"))
      fault{kind = "stop", nodes = 2}
      sleep("1 ms")
      fact("ended")

      background(spawn, sleep, "1 h")

      -- The built-in code has globals of its own.
      table = nil
      assert(await(spawn(require, "maelstrom")))
expect:
  criteria: [files_read >= 1]
  may_idle: [nodes.n2]
  script: |
    local WAITS, FINISHED, stops, line, finished = 0, 1, 0, 0, false -- of nodes/probes.h
    on("script", function(state)
      line = state.kind == WAITS and state.value or line
      finished = finished or state.kind == FINISHED
    end)
    on("ended", function() assert(line == 85 and not finished, "the place of the last wait") end)
    at_end("the client has finished", function() return finished end)
    on("ending", function() stops = 0 end)
    on("node.stop", function() stops = stops + 1 end)
    on("ended", function() assert(stops == 2, "a node has not halted at once") end)
