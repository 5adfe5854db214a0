# Needs: golang-go golang-github-hashicorp-raft-dev golang-github-hashicorp-raft-boltdb-dev
title: HashiCorp's Raft agrees on each index, and recovers from all faults
duration: 150 s
nodes:
  count: 3
  command: exec ./hashicorp-raft
  variables:
    TIMEOUT_MS: {choose: [100, 300, 1000]}
    SNAPSHOT_ENTRIES: {choose: [4, 32, 8192]}
    TRAILING_LOGS: {choose: [1, 8, 10240]}
    BATCH: {choose: [1, 64]}
  restart: 300 ms
  log:
    ready: ^listening
    applied: ^applied (?<index>\d+) (?<hash>\w+)
    leader: entering leader state
    follower: entering follower state
    candidate: entering candidate state
network: {links: delay 1ms 500us loss 0.1%}
clients:
  - start: 1 s
    config:
      think: {choose: [0..20 ms, 0..80 ms]}
      transfers: {choose: [0%, 2%, 20%]}
      changes: {choose: [0%, 2%]}
    script: |
      local ask = require("lines").ask
      while now() < duration("12 s") do
        local verb = chance(config.transfers) and choose{"transfer", "resign"} or
                       chance(config.changes) and choose{"demote", "promote", "snapshot"} or "apply"
        background(pcall, ask, choose(nodes), verb, verb == "apply" and now() or choose(nodes))
        sleep(config.think)
      end
      sleep("5 s")
      local function at_leader(verb, argument)
        local errors = {}
        for _, node in ipairs(nodes) do
          local good, answer = pcall(ask, node, verb, argument)
          if good then return answer end
          errors[node] = answer
        end
        table.sort(errors)
        error("no node leads: " .. table.concat(errors, "; "), 0)
      end
      -- The library waits up to 10 s before it tries a peer again.
      local function soon(f) return eventually("25 s", f, "300 ms") end
      local index = soon(function() return at_leader("apply", now()) end)
      for _, node in ipairs(nodes) do
        soon(function() at_leader("promote", node) end)
        soon(function() assert(ask(node, "index") >= index, "a node stays behind") end)
      end
      for _, node in ipairs(nodes) do
        soon(function()
          pcall(at_leader, "transfer", node)
          sleep("50 ms")
          local good, why = pcall(ask, node, "apply", now())
          assert(good, "a node cannot lead: " .. why)
        end)
      end
faults: {start: 2 s, stop: 12 s, nemesis: [all]}
end_when: [clients]
