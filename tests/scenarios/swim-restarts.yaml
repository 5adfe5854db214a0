# Members restart before anybody misses them, often with other metadata. They have
# forgotten their incarnations, so old and new news about them can have the same.
#
#     seedbed sweep tests/scenarios/swim-restarts.yaml

title: SWIM members that restart with other metadata
duration: "120 s"

nodes:
  count: 6
  program: swim
  config: {acquainted: "6", exchange_interval: "3 s", reconnect_interval: "3 s"}

network:
  links: "delay 20ms 15ms loss 1%"
  stream: {datagrams: false}

faults:
  stop: "40 s"
  timed:
    - {at: "1 s", kind: kill, nodes: n4, for: "100 ms"}
    - {at: "1050 ms", kind: config, nodes: n4, config: {metadata: "5"}}
  random:
    - {kind: kill, every: "4 s", nodes: minority, for: "10..800 ms"}
    - {kind: config, every: "3 s", config: {metadata: "7"}, for: "1..10 s"}

expect:
  safety: true
  views_within: "60 s"
