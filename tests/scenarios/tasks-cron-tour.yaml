# A script tries the promises of seedbed-cluster(1) on crons and time zones.

title: The scheduler keeps its manual on crons and time zones
duration: "14 s"

nodes:
  count: 1
  program: cluster
  config: {tasks_kept: "10"}

network:
  links: "delay 100us"

disk: {sync: "500 us", jitter: "0"}

clients:
  - script_file: tours/tasks_cron.lua

expect:
  safety: true
  criteria:
    - crons >= 50
    - commits <= 255
    - node_inputs <= 880
