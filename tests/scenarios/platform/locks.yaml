# Four workers elect a leader, meet at a barrier, and then compete for a lock
# while nodes crash and the network splits. The observer is what the lock guards.

title: An election, a barrier and a lock with fencing, under faults
duration: 30 s

nodes:
  count: 3
  program: platform

network:
  links: delay 2ms 1ms loss 1%
  stream: {datagrams: false}

faults:
  random:
    - {kind: crash, every: 8 s, for: 200..1000 ms}
    - {kind: partition, every: 8 s, for: 200..1000 ms}

clients:
  - {name: workers, count: 4, script_file: locks.lua, background: true}

expect:
  safety: true
  criteria: [locks_held >= 10, waits_given_up >= 1]
  script: |
    local leader, arrived, token, safe_until = nil, 0, 0, 0
    on("arrives", function(worker)
      leader, arrived = leader or worker.leader, arrived + 1
      assert(worker.leader == leader, "two leaders")
    end)
    on("begins", function() assert(arrived == 4, "the barrier opened early") end)
    on("enters", function(holder)
      assert(now() >= safe_until, "two holders")
      assert(holder.token > token, "the token has not grown")
      token, safe_until = holder.token, now() + holder.safe_for
    end)
    on("leaves", function(holder)
      if holder.token == token then safe_until = 0 end
    end)
