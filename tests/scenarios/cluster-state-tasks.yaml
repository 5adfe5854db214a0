# A small graph of tasks passes through all final states. The states of both nodes are compared
# after every entry.

title: Both nodes have the same tasks at each index
duration: "3 s"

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
      submit build sleep 0.1
      submit test --after build --retries 0 false
      submit deploy --after build,test true
      submit alert --after-failure test --retries 1 --backoff 100ms false
      submit spare --delay 1h true
      cancel spare

      await build completed
      await test failed exit=1
      await deploy skipped cause=parent
      await alert dead-letter
      await spare cancelled
      agree all

expect:
  safety: true
