# Users of all services, under faults of all kinds. Each seed draws the cluster,
# the network and the faults. Nothing acknowledged may be lost, no money may appear
# or vanish, no lock may have two holders, and no tenant may see another's data.
#
#     seedbed sweep tests/scenarios/platform/swarm.yaml --seeds 1..1000

title: All services of the platform under all faults
duration: 5 min
end_when: [verified >= 3]

nodes:
  count: {choose: [3, 3, 4, 5]}
  program: platform
  clock: {offset: 0..1 s, drift: 0..500 ppm}
  config:
    experiments_active_max: 1
    experiments_delay: 300 ms
    coordination_agent_lease: 1 s
    coordination_retention: 1 h
    gateway_secret: only-for-this-scenario-0123456789
    gateway_users: >-
      admin:pw:admin viewer:pw:viewer user_1:pw:experimenter:user_1
      user_2:pw:experimenter:user_2 user_3:pw:experimenter:user_3
    # Buggify drops messages for ever. If a time-out is about a round trip, no leader lasts.
    election_timeout: {choose: [{lan: 100..200 ms, wan: 250..500 ms}, 150..300 ms, 300..900 ms]}
    batch_max_entries: {choose: [1, 3, 1024]}
    snapshot_threshold: {choose: [30, 200, 8192]}
    snapshot_trailing: {choose: [0, 10, 100]}
    snapshot_chunk: {choose: [4 KiB, 256 KiB]}
    pre_vote: {choose: ["on", "on", "off"]}
    reads: {choose: [log, index, index]}
    follower_reads: {choose: ["on", "on", "off"]}

network:
  links:
    choose:
      - delay 1ms 500us
      - delay 5ms 4ms 25% distribution pareto loss 1%
      - delay 2ms 1ms loss gemodel 1% 20% duplicate 1% corrupt 0.2% reorder 5% 25%
      - delay 20ms 10ms distribution normal loss 0.5%
  stream: {datagrams: false, retry: 50..200 ms, reset: 1..5 s}

disk:
  sync: 0.2..8 ms

clients:
  - {name: users, count: 3, script_file: swarm.lua, timeout: {choose: [{lan: 500 ms, wan: 2 s}, 1 s, 3 s]}}

faults:
  start: 1 s
  stop: 7 s
  overlap: 6
  budget: {choose: [quorum, quorum, none]}
  # Nodes halt after errors of their disks. This starts a majority again.
  timed: [{at: 12 s, kind: heal-core}]
  random:
    - {kind: clog, every: 8 s, nodes: leader, for: 1..4 s}
    # The leader's entries are committed, but it does not hear of that.
    - {kind: partition-one-way, every: 6 s, nodes: followers, to: leader, for: 2..5 s}
    - {kind: block, every: 12 s, nodes: one, for: 0.1..1 s}
    - {kind: config, every: 8 s, nodes: one, config: {gateway_tenant_rate: 2}, for: 0.5..2 s}
    - {kind: memory, every: 8 s, nodes: leader, amount: 16 KiB, for: 0.2..2 s}
  nemesis: [partition, kill, pause, clock, packet, disk, upkeep]
  swarm: {on: 50%, strength: 0.25..4}

buggify: {choose: [on, off]}

expect:
  safety: true
  criteria: [verified >= 3]
  script: |
    local holder, token = nil, 0
    on("enters", function(lock, user)
      assert(holder == nil, "two holders")
      assert(lock.token > token, "the token has not grown")
      holder, token = user, lock.token
    end)
    on("leaves", function() holder = nil end)

    local leaders = {}
    on("leads", function(claim)
      leaders[claim.token] = leaders[claim.token] or claim.owner
      assert(leaders[claim.token] == claim.owner, "two leaders with one token")
    end)
