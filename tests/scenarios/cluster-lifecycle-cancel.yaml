# Three running tasks are cancelled. SIGTERM ends the first (exit code 143). The second ignores
# it, and gets SIGKILL 5 s later (137). The third ignores it and succeeds, but stays cancelled.

title: Cancelled tasks get SIGTERM, then SIGKILL
duration: "9 s"

nodes:
  count: 2
  program: cluster
  config:
    hash_states: "on"
    cpus: "2"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    input: |
      ready
      submit polite sh -c "echo up; sleep 100"
      submit stubborn sh -c "trap '' TERM; echo up; sleep 100"
      until polite stdout=up
      until stubborn stdout=up
      cancel polite
      cancel stubborn
      submit late sh -c "trap '' TERM; echo up; sleep 4"
      until late stdout=up
      cancel late

      await polite cancelled
      next polite refused exit=143 after=0..50ms
      await stubborn cancelled
      next stubborn refused exit=137 after=5..5.05s
      await late cancelled
      next late refused exit=0 state=cancelled

      check polite state=cancelled
      check stubborn state=cancelled
      check late state=cancelled cause=cancelled
      quiet late

expect:
  safety: true
