# The leader loses its only follower, and resigns with calls under way. They time
# out, and are committed when the follower is back.
duration: 20 s
nodes: {count: 2, program: platform}
network: {links: delay 1ms}
faults: {timed: [{at: 2 s, kind: crash, nodes: followers, for: 14 s}]}
clients:
  - timeout: 15 s
    script: |
      local http = require "http"
      sleep("1.5 s")
      for turn = 1, 30 do
        spawn(function()
          pcall(http.post, turn % 2 + 1, "/api/economics/deposit", {name = "ada", balance = 1})
        end)
        sleep("30 ms")
      end
      sleep("17 s")
