# The first producer leaves after one message, and the second one goes on. A
# third one, on another topic, crashes and vanishes again and again.

title: A producer is not harmed by the end of others
duration: "2 s"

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
    config: {topics: isolation_test, messages: 1}
  - program: producer
    start: "100 ms"
    rate: "50/s"
    config: {topics: isolation_test, messages: 50}
  - program: producer
    start: "100 ms"
    rate: "200/s"
    stop: "1200 ms"
    config: {topics: flood, crash_every: "200 ms", vanish_every: "200 ms"}
  - program: consumer
    config: {topics: isolation_test, expect: isolation_test=51}
