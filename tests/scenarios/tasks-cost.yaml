# What tasks cost: entries, messages and syncs. Output must be sent in batches. Node 2 stops
# while it runs a task, and must hand that back in time. Node 3 stops while it is cut off, so
# it must keep its result on the disk.

title: Tasks that may not waste anything
duration: "9 s"

nodes:
  count: 3
  program: cluster
  config: {founders: "1", approval: auto, role-n2-n3: worker, join_after: "500 ms", cpus: "4"}

network:
  links: "delay 1ms"

disk: {jitter: "0"}

clients:
  - program: cluster-steps
    start: "1 s"
    input: |
      ready
      submit chatty --require n2 sh -c 'echo 1; sleep 0.3; echo 2; sleep 0.3; echo 3; sleep 0.1; echo 4; sleep 0.1; echo 5; sleep 0.1'
      submit short --require n2 sh -c 'echo 1; sleep 0.1'
      submit stopped --require n2 sleep 3
      submit kept --require n3 sh -c 'sleep 2; echo done'
      within 7s await stopped completed
      check kept state=completed stdout=done

faults:
  timed:
    - {at: "2500 ms", kind: partition, nodes: n3, for: "2 s"}
    - {at: "3 s", kind: stop, nodes: n2, amount: "500 ms", for: "1 s"}
    - {at: "3500 ms", kind: stop, nodes: n3, amount: "500 ms", for: "1 s"}

expect:
  safety: true
  criteria:
    - tasks-completed >= 4
    - task-retries <= 0
    - task-attempts <= 6
    - commits <= 130
    - node_inputs <= 1920
    - messages_sent <= 1330
    - sent_bytes <= 50 KiB
    - disk_syncs <= 315
    - disk_reads <= 8
    - late_stops <= 0
