title: A store that forgets a write, and a script that does not notice
duration: 1 s
nodes:
  count: 1
  config: {forgets: true}
  script: |
    local protobuf = require "protobuf"
    local stored
    listen(function(stream)
      for bytes in function() return stream:receive() end do
        local request = protobuf.decode("seedbed.kv.Request", bytes)
        if request.operation == "WRITE" and not (stored and config.forgets) then
          stored = request.value
        end
        stream:send(protobuf.encode("seedbed.kv.Reply",
                                    {id = request.id, index = 1, value = stored}))
      end
    end, 2)
clients:
  - script: |
      local kv = require "kv"
      for _, colour in ipairs{"red", "green"} do
        kv.put("colour", colour)
        sleep("1 ms")
      end
      kv.get("colour")
