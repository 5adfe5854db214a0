# Calls that are generated from the .proto files, with drawn settings. For a service of
# your own, change `program`.
#
#     seedbed sweep platform/random-calls --seeds 1..100

title: Generated calls of all services
duration: 14 s

nodes:
  count: {choose: [1, 1, 3]}
  program: platform
  config: {snapshot_trailing: 5}

network: {links: delay 1ms 500us, stream: {datagrams: false}}
disk: {sync: 200 us}

clients:
  - script: require("services").random_calls{duration = "10 s"}
    timeout: 1 s

faults:
  start: 1 s
  stop: 9 s
  nemesis: [kill]
  swarm: {on: 50%}

expect:
  safety: true
  criteria: [random_calls_ok >= 1]
