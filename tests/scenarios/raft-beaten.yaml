# An overloaded leader lets another node try. Then too few nodes are left to elect one,
# so they beat each other again and again. Each must still draw its time-outs.

title: Candidates after a slow leader
duration: 20 s
nodes: {count: 5, program: raft-kv, config: {batch_max_entries: 1, inflight_max: 2, pre_vote: off}}
network: {links: delay 40ms 35ms, stream: {datagrams: false}}
clients: [{count: 2, rate: 30/s, stop: 7 s, keys: 500, timeout: 300 ms, mix: {write: 1}}]
faults: {timed: [{at: 7 s, kind: kill, nodes: [n3, n4, n5]}]}
expect:
  safety: true
  duties: true
  script: |
    local last = {}
    on("raft.vote", function(vote, node)
      if vote.candidate ~= node then return end
      local before = last[node] or {at = 0}
      local wait = now() - before.at
      last[node] = {at = now(), wait = wait, repeats = wait == before.wait and before.repeats + 1 or 0}
      assert(last[node].repeats < 4, "a node stands at fixed intervals")
    end)
