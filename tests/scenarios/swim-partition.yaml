# A partition lasts so long that each side considers the other dead, and sends it
# no more gossip. Members still try to reach the dead, so the sides merge again.
# With --set nodes.config.reconnect_interval=0 they never do.
#
#     seedbed run tests/scenarios/swim-partition.yaml

title: The sides of a long partition merge again
duration: "300 s"

nodes:
  count: 9
  program: swim
  config: {acquainted: "9"}

network:
  links: "delay 1ms 500us"

faults:
  timed:
    - {at: "10 s", kind: partition, nodes: [n1, n2, n3, n4], for: "130 s"}

expect:
  safety: true
  views_within: "150 s"
  criteria:
    - "false-positives >= 40"  # 4 times 5 views, in both directions
    - "smallest-view >= 9"
