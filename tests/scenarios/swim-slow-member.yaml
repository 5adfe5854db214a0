# Member n3 is blocked for 20 s: its timers run, but its messages wait. It hears no
# answers, so it suspects healthy members. When the block ends, these suspicions
# spread and are refuted. Thanks to Lifeguard, no healthy member is declared dead.
#
#     seedbed run tests/scenarios/swim-slow-member.yaml
#     seedbed plot out/swim-slow-member/1
#
# Without Lifeguard the run fails, because n3 declares healthy members dead. Compare
# the two pictures chart-views.svg:
#
#     seedbed run tests/scenarios/swim-slow-member.yaml --out out/plain \
#         --set nodes.config.local_health=false --set nodes.config.nacks=false \
#         --set nodes.config.dynamic_suspicion=false --set nodes.config.buddy=false
#     seedbed plot out/plain

title: A blocked member accuses healthy ones
duration: "40 s"

nodes:
  count: 5
  program: swim
  # Gossip may miss a member. Then an exchange of tables brings it the refutation.
  config: {acquainted: "5", exchange_interval: "3 s"}

network:
  links: "delay 80ms 30ms"

faults:
  timed:
    - {at: "5 s", kind: block, nodes: n3, for: "20 s"}

expect:
  safety: true
  views_within: "10 s"
  criteria:
    - "failures-known >= 1"    # all others consider n3 dead
    - "false-suspicions >= 2"  # n3 accuses healthy members,
    - "false-positives <= 0"   # but no view has one of them as dead
    - "smallest-view >= 5"     # n3 is back at the end
