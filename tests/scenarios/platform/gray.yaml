# The users of swarm.yaml, while node 1 has faults that never end. A healed majority
# must catch up, and every service must finish the work of each user.

title: All services of the platform beside a node that half works
duration: 5 min
end_when: [verified >= 2, lasted >= 1]

nodes:
  count: 3
  program: platform
  clock: {offset: 0..1 s, drift: 0..500 ppm}
  config:
    experiments_active_max: 1
    experiments_delay: 300 ms
    coordination_agent_lease: 1 s
    coordination_retention: 1 h
    gateway_secret: only-for-this-scenario-0123456789
    gateway_users: admin:pw:admin viewer:pw:viewer user_1:pw:experimenter:user_1 user_2:pw:experimenter:user_2
    gateway_token_lifetime: 30 d  # each node judges tokens by its own clock
    drift_margin: 1%
    snapshot_threshold: {choose: [60, 200, 8192]}
    snapshot_trailing: {choose: [0, 5, 20]}
    reads: {choose: [log, index]}
    follower_reads: {choose: ["on", "off"]}
    idle_heartbeat: {choose: [0, 0, 0, 500 ms]}

network:
  links: {choose: [delay 1ms 500us, delay 2ms 1ms loss 0.5%, delay 40ms 10ms loss 1%]}
  stream: {datagrams: {choose: [false, false, true]}}

clients:
  - {name: users, count: 2, script_file: swarm.lua, timeout: 3 s}
  # Near silence after the load, with a few large entries.
  - script: |
      local services = require "services"
      local size = choose{16, 2000, 62000}
      count("verified", 0)
      background(function()
        while true do
          local ok = pcall(services.events.store, {type = "rest", data = ("x"):rep(chance("20%") and size or 1)})
          sleep(ok and "0.5..2 s" or "500 ms")
        end
      end)
      sleep("24 s")
      count("lasted")
  - {program: members, think: 1 s, stop: {choose: [1 ms, 6 s, 6 s]}, config: {transfer: 1}}
  # A member leaves and comes back.
  - {program: members, start: {choose: [1 s, 1 h]}, think: 1 h, config: {remove: 1}}
  - {program: members, start: 2..8 s, think: 1 h, config: {add: 1}}

faults:
  start: &start {choose: [1 s, 1 s, 1 s, 300 ms], with: start}  # the cluster may not have begun
  stop: 6 s
  nemesis: [gray, partition, kill, pause, clock, packet, slow-disk, upkeep, reset]
  timed:
    - {at: *start, kind: kill, nodes: n2, for: {choose: [1 ms, 6 s]}}
    - {at: 6 s, kind: heal-core, nodes: [n2, n3]}
  random:
    - {kind: disk-bit-flip, every: 2 s, nodes: n1, file: raft-snapshot}
    - {kind: config, every: 8 s, nodes: one, config: {heartbeat: 20 ms}, for: 0.2..2 s}
    - {kind: upgrade, every: 10 s, nodes: one, program: platform}
  swarm: {on: 25..50%, strength: 0.5..2}

expect:
  safety: true
  liveness: {within: 12 s, lasting: true}
  criteria: [verified >= 2]
