# Every seed draws another group, other settings of SWIM and Lifeguard, another
# network and other faults. In some seeds two nodes have the same name. After the
# last fault all views must become true again.
#
#     seedbed sweep tests/scenarios/swim-swarm.yaml

title: SWIM groups that differ from seed to seed
duration: {choose: [300 s, 300 s, 300 s, 300 s, 1000 s, 1000 s], with: timers}

nodes:
  count: {choose: [2, 3, 5, 7, 8, 12]}
  program: swim
  clock: {drift: "0..500 ppm"}
  service_time: {choose: ["0", "200 us"]}
  config:
    helpers: {choose: ["1", "3"]}
    retransmit_factor: {choose: ["1", "4"]}
    piggyback_max: {choose: ["2", "100"]}
    gossip_fanout: {choose: ["0", "3"]}
    gossip_to_dead: {choose: ["0", "30 s"]}
    suspicion: {choose: ["on", "on", "on", "off"]}
    suspicion_factor: {choose: ["2", "4"]}
    suspicion_max_factor: {choose: ["2", "6"]}
    confirmations: {choose: ["1", "2", "3"]}
    logarithm: {choose: [log10, log10, ln]}
    health_max: {choose: ["2", "7"]}
    nack_after: {choose: ["50%", "80%"]}
    local_health: {choose: ["on", "on", "off"]}
    dynamic_suspicion: {choose: ["on", "on", "off"]}
    buddy: {choose: ["on", "off"]}
    nacks: {choose: ["on", "off"]}
    multicast: {choose: ["off", "off", "off", "on"]}
    exchange_interval: {choose: [2 s, 2 s, 5 s, 5 s, 30 s, 30 s], with: timers}  # 30 s is the default
    reconnect_interval: {choose: [2 s, 5 s, 2 s, 5 s, 30 s, 30 s], with: timers}
    rejoin: {choose: ["on", "on", "on", "on", "on", "off"], with: final}
    acquainted: {choose: ["0", "2", "6"]}
    join_interval: {choose: ["0", "3 s"]}
    names: {choose: ["0", "0", "0", "6"]}
    reclaim_after: "10 s"

network:
  links:
    choose:
      - "delay 1ms 500us"
      - "delay 20ms 15ms 25% distribution pareto loss 2%"
      - "delay 2ms 1ms loss 1% duplicate 5% corrupt 1% reorder 5% 25%"
      - "delay 120ms 110ms"
  checksums: false  # damage reaches the nodes
  stream: {datagrams: false}

faults:
  start: "2 s"
  stop: "80 s"
  # If death is final, the group may die out. So those runs start all nodes anew, with rejoin.
  timed:
    - {at: {choose: [1 h, 1 h, 1 h, 1 h, 1 h, 121 s], with: final}, kind: config, nodes: all, config: {rejoin: "on"}}
    - {at: {choose: [1 h, 1 h, 1 h, 1 h, 1 h, 122 s], with: final}, kind: kill, nodes: all, for: "1 s"}
  random:
    - {kind: crash, every: "25 s", for: "0.1..40 s"}
    - {kind: stop, every: "40 s", for: "1..30 s"}
    - {kind: pause, every: "40 s", for: "1..20 s"}
    - {kind: block, every: "40 s", for: "1..30 s"}
    - {kind: partition, every: "50 s", for: "5..70 s"}
    - {kind: partition-one-way, every: "60 s", for: "2..30 s"}
    - {kind: clog, every: "40 s", for: "2..30 s"}
    - {kind: link, every: "50 s", netem: "loss 50%", for: "5..30 s"}
    - {kind: config, every: "20 s", config: {metadata: "7"}, for: "2..30 s"}
    # A node that restarts meanwhile keeps these settings, so the group becomes mixed.
    # It may also come back under another name.
    - kind: config
      every: "40 s"
      nodes: {choose: [one, all]}
      for: "2..30 s"
      config: {metadata: "3", nacks: "off", gossip_fanout: "1", acquainted: "0", names: {choose: ["0", "4", "6"]}}
    # Restarts that are faster than the messages in flight.
    - {kind: crash, every: "20 s", for: "10..900 us"}
    - {kind: stop, every: "30 s", for: "10..900 us"}
  swarm: {on: "60%", strength: "0.5..3"}

expect:
  safety: true
  # 28 intervals of 5 s or 30 s. Each exchange and reconnect goes to a random node, and may be lost.
  views_within: {choose: [140 s, 140 s, 140 s, 140 s, 840 s, 840 s], with: timers}
