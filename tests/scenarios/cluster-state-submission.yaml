# A submitted task reaches every node. While both followers are paused, the leader cannot commit
# the next one and does not acknowledge it.

title: A submission is acknowledged only after its commit
duration: "5 s"

nodes:
  count: 3
  program: cluster
  config:
    hash_states: "on"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    input: |
      ready
      submit first --delay 1h true
      check first state=waiting
      within 100ms agree all
      sleep 100ms

      pause followers
      held 1s submit second --delay 1h true
      start all
      next second submitted
      check second state=waiting
      quiet second
      agree all

expect:
  may_idle: [clients.tasks]  # the tasks only wait
  safety: true
