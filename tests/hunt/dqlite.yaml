# Needs: golang-go golang-github-canonical-go-dqlite-dev libdqlite-dev
title: dqlite runs serializable transactions, and recovers from all faults
duration: 100 s
nodes:
  count: {choose: [3, 3, 5]}
  command: exec ./dqlite
  variables:
    LATENCY_MS: {choose: [10, 20, 60]}
    ADJUST_S: {choose: [1, 5, 30]}
    THRESHOLD: {choose: [4, 32, 1024]}
    TRAILING: {choose: [1, 8]} # times the threshold
    ROW_BYTES: {choose: [0, 500, 5000]}
  restart: 300 ms
  log: {ready: ^listening}
network: {links: delay 1ms 500us loss 0.1%}
clients:
  - count: 3
    start: 4 s
    config:
      finish: 24 s
      think: {choose: [50..400 ms, 0.2..1 s]}
      handover: {choose: [2..10 s, 1 h]}
      consistency: serializable
    script: |
      local lines = require "lines"
      background(function()
        repeat
          sleep(config.handover)
          pcall(lines.ask, choose(nodes), "handover")
        until now() > duration("15 s")
      end)
      require "appends" (lines.lists(nodes))
      for _, node in ipairs(nodes) do
        eventually("40 s", function() lines.ask(node, "transact", {{"append", 0, now()}}) end, "500 ms")
      end
faults: {start: 5 s, stop: 20 s, nemesis: [all]}
end_when: [clients]
