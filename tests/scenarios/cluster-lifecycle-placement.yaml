# Tasks keep running, so each one changes the scores for the next. The comments have the scores
# of nodes 1, 2 and 3, as seedbed-cluster(1) defines them. A dash is a node that does not suit or
# has no room.

title: Tasks go to the suitable node with the best score
duration: "2 s"

nodes:
  count: 3
  program: cluster
  config:
    hash_states: "on"
    # A voter that misses an election would get no tasks for a moment.
    founders: "1"
    approval: "auto"
    role-n2-n3: "worker"
    cpus-n1: "2"
    cpus-n2: "4"
    cpus-n3: "10"
    memory: "10 GiB"
    gpus-n2-n3: "2"
    tags-n2: "ssd"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    input: |
      until cluster members=1,2,3
      ready
      # 60, 60, 60: the lowest number wins.
      submit tie sleep 100
      await tie started node=1
      # 35, 60, 110
      submit local --from 3 --prefer-local sleep 100
      await local started node=3
      # 35, 60, 47
      submit idle sleep 100
      await idle started node=2
      # 35, 42.5, 47: the free CPUs decide.
      submit cpus --cpus 0 --memory 5GiB sleep 100
      await cpus started node=3
      # 35, 2.5, 22
      submit shy --cpus 0 --avoid ssd sleep 100
      await shy started node=1
      # 25, -, 22: the free memory decides.
      submit memory --cpus 0 --exclude ssd sleep 100
      await memory started node=1
      # -, 62.5, 42
      submit gpu --gpus 1 sleep 100
      await gpu started node=2
      # -, 35, 42: the free GPUs decide.
      submit gpus --cpus 0 --gpus 1 sleep 100
      await gpus started node=3
      # 15, 25, 12: the number of tasks decides.
      submit few --cpus 0 sleep 100
      await few started node=2

      # Without its constraint, each of these tasks would go to node 1.
      submit tagged --require ssd sleep 100
      await tagged started node=2
      submit large --cpus 4 sleep 100
      await large started node=3
      submit pinned --on n3 sleep 100
      await pinned started node=3

expect:
  safety: true
