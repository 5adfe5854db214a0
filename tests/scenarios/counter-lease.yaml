# Clients of raft-counter, a counter that only the holder of a lease may add to.
# Leases end while adds are under way, leaders change, and their clocks jump. But
# there are never two holders, and every add counts once.

title: A counter with a lease, under faults
duration: "11 s"

nodes:
  count: 5
  program: raft-counter
  clock: {offset: "100 ms", drift: "200 ppm"}
  config: {snapshot_threshold: "50", snapshot_trailing: "8"}

network:
  links: "delay 2ms 1ms loss 0.5%"
  stream: {datagrams: false}

clients:
  - {count: 4, program: counter, think: "10 ms", timeout: "1 s", config: {lease: "150 ms"}}
  # They process an event for each add, and fail if one is missing or comes twice.
  - {count: 2, program: counter-events, think: "5 ms", timeout: "1 s", config: {retry: "50 ms"}}

faults:
  start: "1 s"
  stop: "8 s"
  budget: quorum
  random:
    - {kind: crash, every: "3 s", nodes: one, for: "100..1000 ms"}
    - {kind: kill, every: "3 s", nodes: leader, for: "50..800 ms"}
    - {kind: pause, every: "3 s", nodes: leader, for: "50..800 ms"}
    - {kind: partition, every: "4 s", nodes: leader, for: "0.3..1 s"}
    - {kind: clock-step, every: "1 s", nodes: leader, amount: "-500..500 ms"}

expect:
  duties: true
  safety: true
  linearizable: true
  liveness: {within: "2.5 s", core: all}
