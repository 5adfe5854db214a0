# Faults of all kinds that a cluster can survive, most of which never end. At 8
# s a majority of the nodes, drawn for each seed, is healed, and the others stay
# as broken as they are. The majority must work again within the time that
# `expect` gives.

title: Five Raft nodes, three of which are healed
duration: "16 s"

nodes:
  count: 5
  program: raft-kv
  clock: {offset: "50 ms", drift: "100 ppm"}
  config:
    snapshot_threshold: {choose: ["100", "8192"]}
    pre_vote: {choose: ["on", "off"]}

network:
  links: "delay 2ms 1ms loss 0.5%"
  stream: {datagrams: false, retry: "100 ms", reset: "2 s"}

clients:
  - {count: 3, rate: "20/s", keys: 6, timeout: "1 s"}

faults:
  start: "1 s"
  stop: "8 s"
  random:
    - {kind: crash, every: "2 s", nodes: one}
    - {kind: kill, every: "3 s", nodes: one, for: "0.5..5 s"}
    - {kind: pause, every: "3 s", nodes: one}
    - {kind: slow, every: "6 s", nodes: one, amount: "5..50 ms"}
    - {kind: partition, every: "3 s", nodes: minority}
    - {kind: partition-one-way, every: "4 s", nodes: one, to: rest}
    - {kind: partition-bridge, every: "6 s", nodes: one}
    - {kind: partition-ring, every: "8 s", for: "5 s"}
    - {kind: flap, every: "6 s", nodes: one, period: "300 ms"}
    - {kind: clog, every: "6 s", nodes: one}
    - {kind: link, every: "4 s", nodes: one, to: all, netem: "loss 90%"}
    - {kind: clock-drift, every: "6 s", nodes: one, amount: "-50000..50000 ppm"}
    - {kind: disk-slow, every: "6 s", nodes: one, amount: "50..500 ms"}
    - {kind: disk-full, every: "10 s", nodes: one}
    - {kind: disk-eio, every: "10 s", nodes: one}
    - {kind: disk-wipe, every: "20 s", nodes: one}

# Without pre-vote, a node with an old log can disturb one election after
# another: one majority in 15,000 needed more than 3 s for its first leader.
expect:
  duties: true
  liveness: {within: "7 s"}
