# A thousand members that know each other. One crashes, and all others learn it.
# A member sends about two messages in a period, as it does in a group of ten.
#
#     seedbed run tests/scenarios/swim-thousand.yaml

title: SWIM with a thousand members
duration: "60 s"

nodes:
  count: 1000
  program: swim
  config: {acquainted: "1000"}

network:
  links: "delay 1ms 500us"

faults:
  timed:
    - {at: "10 s", kind: crash, nodes: one}

expect:
  safety: true
  criteria:
    - "detection <= 30 s"
    - "all-know <= 30 s"
    - "false-suspicions <= 0"
    - "messages-per-1000-periods <= 3200"
