# Two tasks are killed after 1 s. One fails with the cause timeout, and the other is retried. A
# third stays queued, and the cluster says why.

title: A stuck task is killed after its time-out
duration: "5 s"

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
      submit again --run-timeout 1s sh -c 'test $SEEDBED_ATTEMPT -gt 1 || sleep 100'
      submit nowhere --require gpu true
      submit stuck --run-timeout 1s --retries 0 sleep 100

      await stuck started
      next stuck failed cause=timeout exit=143 after=1..1.05s
      within 2s check stuck state=failed cause=timeout

      await again started
      next again retry cause=timeout exit=143 after=1..1.05s
      await again completed

      check nowhere state=queued why="no member that runs tasks meets its constraints"
      quiet stuck

expect:
  safety: true
