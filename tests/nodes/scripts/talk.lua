-- SPDX-License-Identifier: Apache-2.0
-- Datagrams, streams, the disk and faults, against the nodes of server.lua.
local RAW = 40

local function call(node, request)
  local stream <close> = assert(connect(node, "1 s"))
  assert(stream:send(request))
  return stream:receive("1 s")
end

send(groups.servers, {list = {1, 2}})
sleep("100 ms")
local one, from_one = receive(0)
local two, from_two = receive(0)
assert(one.list[2] == 2 and two.list[1] == 1 and from_one + from_two == 3)
assert(select(2, receive("1 ms")) == "timeout")
send(1, "\0\255", RAW)
assert(receive("1 s", RAW) == "\255\0")
assert(not pcall(send, 99, "nobody") and not pcall(send, 1, {}, RAW))
assert(not pcall(send, 1, ("x"):rep(70000)))

local stream = assert(connect(1, "1 s", RAW))
stream:write("first\r\nsecond\n12345")
assert(stream:read("line") == "first" and stream:read("line") == "second")
assert(stream:read(4) == "1234" and stream:read() == "5")
assert(select(2, stream:read(1, "10 ms")) == "timeout")
stream:close()
assert(select(2, stream:write("late")) == "closed")
assert(select(2, assert(connect(1, "1 s", RAW + 1)):read()) == "closed")
assert(#call(1, {echo = ("x"):rep(5000)}) == 5000)

-- The synced record survives a crash, and so does one behind a torn record.
call(1, {append = {n = 1}})
call(1, {append = '{"n":'})
fault{kind = "crash", nodes = "servers:1"}:heal()
sleep("100 ms")
call(1, {append = {n = 2}})
fault{kind = "crash", nodes = "n1", duration = "10 ms"}
local state = eventually("2 s", function() return (call(1, {})) end)
assert(state.incarnation == 3 and #state.log == 2 and state.log[2].n == 2)

stream = assert(connect(2, "1 s"))
local cut = fault{kind = "partition", groups = {{"n2"}, {"clients"}}}
send(2, "lost")
assert(not receive("100 ms") and select(2, connect(2, "50 ms")) == "timeout")
cut:heal()
fault{kind = "kill", nodes = "n2", duration = "10 ms"}
assert(select(2, stream:receive("1 s")) == "reset")

assert(call(1, {}).colour == "green")
fault{kind = "config", nodes = "n1", config = {colour = "red"}}
assert(call(1, {}).colour == "red")
fact("done", {b = true, a = 1})
print("all", 2)
