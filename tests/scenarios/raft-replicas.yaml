# Compares numbers of replicas and their regions: see docs/simulate/design-reviews.md.
# The writers wait for their answers, so they find the cluster's capacity.

title: Raft nodes in zones, with uplinks of 10 Mbit/s
duration: "20 s"

nodes:
  count: 3
  program: raft-kv
  uplink: "10 Mbit"
  regions: [Frankfurt]
  zones: [a, b, c]
  config:
    election_timeout: "1..2 s"

network:
  links: "delay 500us"

clients:
  - count: 12
    region: Frankfurt
    start: "4 s"
    think: "0"
    timeout: "5 s"
    keys: 100
    value_size: "4 KiB"
    mix: {write: 1}
    config: {retry: "1 s"}

expect:
  criteria:
    - operations_ok >= 20
