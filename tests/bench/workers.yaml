# A light load of tasks on a cluster whose workers are mostly idle.

duration: "15 s"

nodes:
  count: 16
  program: cluster
  config: {founders: "3", approval: auto, role-n4-n256: worker, cpus: "4"}

network:
  links: "delay 1ms 500us"

clients:
  - {program: cluster-tasks, start: "5 s", rate: "10/s"}

expect:
  criteria:
    - tasks-completed >= 50
