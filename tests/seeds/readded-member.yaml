# n3 is removed and added again in one term, so the leader forgets how far it was.
# Its stream then breaks, and it gets a snapshot.
duration: 5 s
nodes: {count: 3, program: raft-kv, config: {snapshot_threshold: 30, snapshot_trailing: 0}}
network: {links: delay 1ms}
clients:
  - {rate: 25/s, start: 500 ms, stop: 2300 ms, keys: 3, mix: {write: 1}}
  - {program: members, start: 400 ms, think: 1 h, config: {transfer: 1}}
  - {program: members, start: 2500 ms, think: 1 h, config: {remove: 3}}
  - {start: 2400 ms, think: 1 h, keys: 1, mix: {write: 1}, value_size: 70 KiB}
  - {program: members, start: 3 s, think: 1 h, config: {add: 3}}
faults:
  timed: [{at: 2350 ms, kind: link, nodes: n3, netem: mtu 1400 drop, for: 750 ms}]
  start: 3 s
  stop: 3100 ms
  random: [{kind: reset, nodes: n3, every: 15 ms, regular: true}]
expect:
  safety: true
  criteria: [reached >= 1]
  script: |
    local match = 0
    count("reached", 0)
    on("raft.match", function(fact)
      if fact.node == 3 then
        count("reached", fact.match_index < match and 1 or 0)
        match = fact.match_index
      end
    end)
