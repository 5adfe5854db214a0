# Scripts as a test, as a load and as a node beside Raft (docs/simulate/scripts.md). The
# test sends what Lua computes, so the digest shows if a machine or a compiler
# computes something else.

title: A test, a load and a node in Lua
duration: "8 s"

nodes:
  groups:
    - {name: store, count: 3, program: raft-kv}
    - name: collector
      count: 1
      outside: true
      script: |
        listen(function(stream)
          local report = assert(stream:receive())
          disk.append("reports", report)
          assert(disk.sync("reports"))
          stream:send(#disk.records("reports"))
        end)

network:
  links: "delay 2ms 1ms loss 1%"
  stream: {datagrams: false}

clients:
  - name: users
    on: n2
    script: |
      local kv = require "kv"
      load{users = 4, rate = "50/s", ramp = "1 s", duration = "4 s", mix = {
        get = {3, function(user) kv.get(user) end},
        put = function(user) kv.put(user, math.random(1000)) end}}
  - name: test
    script: |
      local kv = require "kv"
      eventually("2 s", function() kv.put("colour", "green") end)
      local cut = fault{kind = "partition", groups = {{"leader"}, "rest"}}
      eventually("3 s", function() assert(kv.get("colour") == "green") end)
      cut:heal()
      fault{kind = "kill", nodes = "users", duration = "10 ms"}

      local numbers, report = {}, {tostring(#tostring(kv)), tostring(0 / 0)}
      for i = 1, 200 do
        local x = math.random() * i
        numbers[{}] = x ^ 1.1 + math.exp(x / 99) + math.log(x) + math.sin(x)
      end
      for _, number in pairs(numbers) do
        report[#report + 1] = ("%a"):format(number)
      end
      table.sort(report, function(a, b) return #a < #b end)
      local stream <close> = assert(connect(groups.collector[1]))
      stream:send(report)
      fact("reported", {count = stream:receive()})

expect:
  safety: true
  linearizable: true
  criteria: ["load_get_ok >= 50"]
  script: |
    local reported = latest("reported")
    at_end("one report", function() return reported[groups.test[1]].count == 1 end)
