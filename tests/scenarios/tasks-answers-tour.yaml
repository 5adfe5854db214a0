# A script tries the promises of seedbed-cluster(1) on refusals, reasons and output.

title: The scheduler keeps its manual on refusals, reasons and output
duration: "65 s"

nodes:
  count: 2
  program: cluster
  config: {founders: "1", approval: auto, role-n2: worker, join_after: "100 ms", cpus: "2"}

network:
  links: "delay 100us"

disk: {sync: "500 us", jitter: "0"}

clients:
  - script_file: tours/tasks_answers.lua

expect:
  safety: true
  criteria:
    - cases >= 10
    - commits <= 478
    - node_inputs <= 7880
    - messages_sent <= 4550
    - disk_written_bytes <= 725 KiB
