# Eight members join one after the other. One crashes and comes back, one leaves,
# and one changes its metadata. The network is good, so nobody is accused falsely.
#
#     seedbed run tests/scenarios/swim-crash.yaml
#     seedbed report out/swim-crash/1

title: SWIM notices a crash, a return and a farewell
duration: "110 s"

nodes:
  count: 8
  program: swim
  config: {join_interval: "1 s", exchange_interval: "5 s"}

network:
  links: "delay 1ms 500us"

faults:
  timed:
    - {at: "20 s", kind: crash, nodes: n3, for: "30 s"}
    - {at: "60 s", kind: stop, nodes: n6}
    - {at: "70 s", kind: config, nodes: n2, config: {metadata: "7"}}

expect:
  safety: true
  views_within: "30 s"
  criteria:
    - "member-failures <= 1"
    - "failures-known >= 1"
    - "all-know <= 25 s"
    - "all-know >= 4 s"  # no suspicion is shorter
    - "false-suspicions <= 0"
    - "messages-per-1000-periods <= 3500"
