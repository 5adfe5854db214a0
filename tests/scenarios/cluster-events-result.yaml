# Node 1 submits tasks that node 2 runs. Its file task-results.jsonl has each result once, also
# after a power loss. Node 2 has none of them.

title: The submitter receives the result once
duration: "6 s"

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
      submit good --from 1 --on n2 true
      await good completed node=2
      within 2s next good delivered node=1
      result good

      submit bad --from 1 --on n2 --retries 0 sh -c 'exit 7'
      await bad failed node=2 exit=7
      crash 1
      start 1
      next bad delivered node=1
      result bad

      submit last --from 1 --on n2 true
      result last
      sleep 500ms
      quiet good
      quiet bad
      agree all

expect:
  safety: true
