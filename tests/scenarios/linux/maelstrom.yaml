# `seedbed maelstrom test` runs this scenario with your program. The settings of the
# client "workload" are Maelstrom's options.
title: A workload of Maelstrom
duration: 180 s
nodes: {count: 5, maelstrom: ./maelstrom_node.py}
network:
  rules: # only messages between nodes and services are delayed or lost
    - {from: workload, to: all, netem: delay 0 loss 0% duplicate 0%}
    - {from: all, to: workload, netem: delay 0 loss 0% duplicate 0%}
clients:
  - name: workload
    timeout: 5 s
    config: {workload: lin-kv}
    script: require("maelstrom").test(config)
  - name: services
    script: require "maelstrom"
faults: {stop: 60 s}
end_when: [finished >= 1]
expect: {may_idle: [faults.ordered]}  # nodes need not talk to each other
