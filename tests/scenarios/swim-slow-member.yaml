title: A blocked member accuses healthy ones
duration: "40 s"

nodes:
  count: 5
  program: swim
  config: {acquainted: "5"}

network:
  links: "delay 1ms 500us"

faults:
  timed:
    - {at: "5 s", kind: block, nodes: n3, for: "20 s"}

expect:
  safety: true
