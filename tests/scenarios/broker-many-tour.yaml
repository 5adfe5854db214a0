# A script tries the promises of seedbed-broker(7) one by one, with many topics.
# It judges packets, lists, metrics and the log.

title: The broker keeps its manual with many topics
duration: "1 s"

nodes:
  count: 1
  program: broker

network:
  links: "delay 100us"

disk: {sync: "10 us", jitter: "0"}

clients:
  - script_file: tours/broker_many.lua

expect:
  script_file: tours/broker_log.lua
  criteria:
    - cases >= 4
    - node_inputs <= 4418 # the same for all seeds
    - messages_sent <= 11450
