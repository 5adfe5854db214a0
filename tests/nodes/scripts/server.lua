-- SPDX-License-Identifier: Apache-2.0
-- The nodes that talk.lua talks to.
local RAW = 40
local log

listen(function(stream)
  local request = stream:receive()
  if not request then
    return
  elseif request.append then
    disk.append("log", request.append)
    assert(disk.sync("log"))
  end
  stream:send(request.echo or
                {log = log, incarnation = me.incarnation, colour = config.colour})
end)

listen(function(stream)
  for bytes in function() return (stream:read()) end do
    stream:write(bytes)
  end
end, RAW)

spawn(function()
  while true do
    local bytes, from = receive(nil, RAW)
    send(from, bytes:reverse(), RAW)
  end
end)

log = assert(disk.records("log"))
disk.write("new", "a longer text")
disk.write("new", "text")
disk.rename("new", "old")
assert(disk.read("old") == "text" and not disk.read("new"))
disk.remove("old")
assert(not disk.read("old") and not pcall(disk.write, "Bad/name", ""))
count("starts")

while true do
  local message, from = receive()
  send(from, message)
end
