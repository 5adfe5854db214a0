# One task succeeds at its second attempt. The other always fails: it is retried after 1, 2 and 4
# s, and then becomes a dead letter.

title: Retries after 1, 2 and 4 s, then a dead letter
duration: "9 s"

nodes:
  count: 2
  program: cluster
  config:
    hash_states: "on"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    input: |
      ready
      submit broken sh -c 'echo try $SEEDBED_ATTEMPT; exit 3'
      submit flaky sh -c 'test $SEEDBED_ATTEMPT = 2'
      await flaky retry attempt=1 exit=1
      within 3s await flaky completed attempt=2

      next broken submitted
      next broken assigned attempt=1
      next broken started
      next broken retry attempt=1 exit=3
      next broken ready after=1..1.05s
      next broken assigned attempt=2
      next broken started
      next broken retry attempt=2 exit=3
      next broken ready after=2..2.05s
      next broken assigned attempt=3
      next broken started
      next broken retry attempt=3 exit=3
      next broken ready after=4..4.05s
      next broken assigned attempt=4
      next broken started
      next broken dead-letter attempt=4 cause=exit exit=3
      check broken state=dead-letter stdout="try 1|try 2|try 3|try 4"
      quiet broken

expect:
  safety: true
