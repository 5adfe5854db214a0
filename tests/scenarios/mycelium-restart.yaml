# The producer publishes 100 messages at the start, and 100 more three seconds
# later. The broker stops and starts in between. Both clients connect again by
# themselves.

title: Clients go on after a restart of the broker
duration: "4 s"

nodes:
  count: 1
  program: broker
  config:
    max_connections: 1000
    connection_timeout: "5 s"

network:
  links: "delay 100us 20us"

clients:
  - program: producer
    start: "100 ms"
    think: "3 s"
    config: {topics: recovery_test, messages: 200, batch: 100}
  - program: consumer
    config: {topics: recovery_test, expect: recovery_test=200}

faults:
  timed:
    - {at: "800 ms", kind: stop, nodes: n1, for: "200 ms"}
