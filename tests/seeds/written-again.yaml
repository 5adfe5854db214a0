# A full disk and a kill lose a written message, and its producer sends it again.
name: "broker-chaos"
title: "A single broker with faults of all kinds"
duration: "5.3 s"
nodes:
  count: 1
  program: "broker"
  config: {connection_timeout: "1500 ms", drain_timeout: "100 ms", durable: "yes", log_segment_size: "1 MiB", cache_size: "1 MiB", consumer_window: "64 KiB", retention_size: "4 KiB", buffer_size: "1000", when_full: "reject", ack_timeout: "150 ms", max_deliveries: "4", dedup_window: "10 min", topic.jobs.routing: "queue", topic.jobs.max_message_size: "590 B", topic.news.live.durable: "no"}
  clock:
    offset: "50 ms"
    drift: "200 ppm"
  service_time: "0 ns"
  inbox: 1024
  memory: none
network:
  floor: "20 us"
  topology: "mesh"
  links: "delay 1ms 500us loss 0.5% duplicate 1% reorder 2%"
  rules: []
  checksums: true
  stream:
    retry: "30 ms"
    reset: "200 ms"
    buffer: "256 KiB"
    read: "2 KiB"
disk:
  write: "10 us"
  sync: "7.334133 ms"
  read: "100 us"
  jitter: "2 ms"
  rate: none
  size: "1 GiB"
clients:
  - {count: 1, program: "producer", config: {topics: "jobs", batch: "3", size: "0 B", size_max: "600 B", priorities: "1", delayed: "10%", scheduled: "5%", delay: "10..300 ms", backoff: "100 ms"}, rate: "60/s", timeout: "1 s", start: "0 ns", stop: "4 s"}
  - {count: 1, program: "producer", config: {topics: "jobs news.kept", level: "written", batch: "2", crash_every: "4 s", backoff: "100 ms"}, rate: "40/s", timeout: "1 s", start: "0 ns", stop: "4 s"}
  - {count: 1, program: "producer", config: {topics: "news.kept news.live", batch: "4", leave_every: "4 s", backoff: "100 ms"}, rate: "40/s", timeout: "1 s", start: "0 ns", stop: "5.5 s"}
  - {count: 2, program: "consumer", config: {topics: "jobs", acks: "cumulative", prefetch: "16", processing: "0..4 ms", nack: "5%", nack_delay: "0..100 ms", poison: "3%", on_poison: "crash", downtime: "5..50 ms", crash_every: "3 s", vanish_every: "4 s", leave_every: "3 s", stall_every: "2 s", stall: "50..400 ms", calm: "4 s", backoff: "100 ms"}, rate: none, think: "10 ms", outstanding: 1, timeout: "1 s", start: "0 ns", stop: never}
  - {count: 1, program: "consumer", config: {topics: "news.* dead.>", group: "archive", from: "oldest", acks: "cumulative", leave_every: "2 s", calm: "4 s", backoff: "100 ms"}, rate: none, think: "10 ms", outstanding: 1, timeout: "1 s", start: "0 ns", stop: never}
  - {count: 1, program: "consumer", config: {topics: "news.>", from: "oldest", acks: "single", prefetch: "3", processing: "0..20 ms", stall_every: "1 s", stall: "50..400 ms", calm: "4 s", backoff: "100 ms"}, rate: none, think: "10 ms", outstanding: 1, timeout: "1 s", start: "799.762528 ms", stop: never}
  - {count: 1, program: "consumer", config: {topics: "news.>", acks: "cumulative", prefetch: "16", processing: "0..4 ms", nack: "3%", nack_delay: "0..300 ms", backoff: "100 ms"}, rate: none, think: "10 ms", outstanding: 1, timeout: "1 s", start: "0 ns", stop: never}
faults:
  start: "0 ns"
  stop: "4 s"
  overlap: none
  budget: none
  beyond_budget: false
  swarm:
    on: none
    strength: "1"
  timed:
    - {n: 6, at: "1.986942 ms", kind: partition-one-way, nodes: n1, to: clients, for: "67.111191 ms", salt: 3809098204}
    - {n: 7, at: "2.575366 ms", kind: disk-slow, nodes: n1, amount: "26.08558 ms", for: "120.597716 ms", salt: 3617908208}
    - {n: 10, at: "3.071894 ms", kind: link, nodes: n1, to: clients, netem: "loss 15% duplicate 20% reorder 30%", for: "266.85976 ms", salt: 678049645}
    - {n: 9, at: "3.274021 ms", kind: kill, nodes: n1, for: "15.368935 ms", salt: 1350784491}
    - {n: 8, at: "3.300016 ms", kind: link, nodes: n1, to: clients, netem: "loss 15% duplicate 20% reorder 30%", for: "323.482079 ms", salt: 3387765900}
    - {n: 12, at: "102.035356 ms", kind: pause, nodes: n1, for: "95.666886 ms", salt: 4104923547}
    - {n: 11, at: "102.302953 ms", kind: partition, nodes: n1, to: clients, for: "559.81136 ms", salt: 3755066264}
    - {n: 13, at: "103.842672 ms", kind: partition-one-way, nodes: n1, to: clients, for: "89.816565 ms", salt: 3688818950}
    - {n: 14, at: "131.848956 ms", kind: partition-one-way, nodes: n1, to: clients, for: "90.871042 ms", salt: 1721073757}
    - {n: 15, at: "191.816911 ms", kind: config, nodes: n1, config: {cache_size: "256 B", log_segment_size: "1 KiB", retention_age: "100 ms", buffer_size: "8"}, for: "138.27698 ms", salt: 3316913154}
    - {n: 16, at: "197.77609 ms", kind: partition, nodes: n1, to: clients, for: "80.167458 ms", salt: 1515204228}
    - {n: 17, at: "247.856263 ms", kind: disk-full, nodes: n1, for: "40.894053 ms", salt: 850648564}
    - {n: 18, at: "287.741808 ms", kind: kill, nodes: n1, for: "15.989146 ms", salt: 2171301322}
    - {n: 20, at: "305.481286 ms", kind: clog, nodes: clients, to: n1, for: "68.62682 ms", salt: 1145598870}
    - {n: 19, at: "305.696236 ms", kind: kill, nodes: n1, for: "1.274784 ms", salt: 4289765403}
    - {n: 21, at: "309.216046 ms", kind: pause, nodes: n1, for: "98.766946 ms", salt: 3999290985}
    - {n: 22, at: "408.717613 ms", kind: clog, nodes: clients, to: n1, for: "52.221397 ms", salt: 3063921920}
    - {n: 23, at: "696.661783 ms", kind: pause, nodes: n1, for: "54.148841 ms", salt: 2684698701}
    - {n: 26, at: "750.843833 ms", kind: partition, nodes: n1, to: clients, for: "96.570893 ms", salt: 4161009112}
    - {n: 27, at: "750.988718 ms", kind: disk-slow, nodes: n1, amount: "9.256785 ms", for: "150.758599 ms", salt: 809137945}
    - {n: 24, at: "751.018437 ms", kind: disk-full, nodes: n1, for: "50.171765 ms", salt: 3222741695}
    - {n: 25, at: "752.31558 ms", kind: clog, nodes: clients, to: n1, for: "150.709766 ms", salt: 2958643981}
    - {n: 28, at: "753.012813 ms", kind: partition, nodes: n1, to: clients, for: "59.534893 ms", salt: 3569943949}
    - {n: 29, at: "754.869812 ms", kind: disk-full, nodes: n1, for: "28.921997 ms", salt: 1562373454}
    - {n: 30, at: "756.919939 ms", kind: partition, nodes: n1, to: clients, for: "50.051228 ms", salt: 181507489}
    - {n: 31, at: "765.164317 ms", kind: pause, nodes: n1, for: "82.602713 ms", salt: 2294064802}
    - {n: 32, at: "795.156228 ms", kind: link, nodes: n1, to: clients, netem: "loss 15% duplicate 20% reorder 30%", for: "219.593862 ms", salt: 880949090}
    - {n: 35, at: "847.789657 ms", kind: kill, nodes: n1, for: "9.318026 ms", salt: 2692854503}
    - {n: 34, at: "847.790355 ms", kind: partition-one-way, nodes: n1, to: clients, for: "666.22276 ms", salt: 3293084725}
    - {n: 41, at: "847.802453 ms", kind: disk-slow, nodes: n1, amount: "30.644077 ms", for: "121.222755 ms", salt: 2995603921}
    - {n: 40, at: "847.805098 ms", kind: pause, nodes: n1, for: "21.562506 ms", salt: 1424676686}
    - {n: 36, at: "847.835968 ms", kind: disk-full, nodes: n1, for: "64.783749 ms", salt: 304908860}
    - {n: 37, at: "847.876324 ms", kind: link, nodes: n1, to: clients, netem: "loss 15% duplicate 20% reorder 30%", for: "212.70914 ms", salt: 2982365714}
    - {n: 44, at: "1.040106116 s", kind: kill, nodes: n1, for: "16.753422 ms", salt: 1436772138}
    - {n: 45, at: "1.125871483 s", kind: partition, nodes: n1, to: clients, for: "58.278463 ms", salt: 1328820750}
    - {n: 46, at: "1.127636737 s", kind: link, nodes: n1, to: clients, netem: "loss 15% duplicate 20% reorder 30%", for: "241.704737 ms", salt: 2023450616}
    - {n: 47, at: "1.138263008 s", kind: partition-one-way, nodes: n1, to: clients, for: "67.403677 ms", salt: 2643847807}
    - {n: 48, at: "1.145475917 s", kind: disk-slow, nodes: n1, amount: "47.650796 ms", for: "106.039575 ms", salt: 140030629}
    - {n: 49, at: "1.178205426 s", kind: partition-one-way, nodes: n1, to: clients, for: "98.443588 ms", salt: 4229395898}
    - {n: 50, at: "1.233876107 s", kind: partition, nodes: n1, to: clients, for: "104.261283 ms", salt: 2333775514}
    - {n: 51, at: "1.29030467 s", kind: partition-one-way, nodes: n1, to: clients, for: "109.399362 ms", salt: 4222188362}
    - {n: 52, at: "1.544421925 s", kind: disk-full, nodes: n1, for: "37.937513 ms", salt: 3335661112}
    - {n: 53, at: "1.547266167 s", kind: disk-full, nodes: n1, for: "59.572635 ms", salt: 1070361936}
    - {n: 54, at: "1.548588063 s", kind: kill, nodes: n1, for: "13.966585 ms", salt: 1130808514}
    - {n: 55, at: "1.549767566 s", kind: pause, nodes: n1, for: "83.619098 ms", salt: 3972395978}
    - {n: 56, at: "1.563141954 s", kind: partition-one-way, nodes: n1, to: clients, for: "117.561325 ms", salt: 1679571311}
    - {n: 57, at: "1.564339265 s", kind: pause, nodes: n1, for: "23.22518 ms", salt: 513263399}
    - {n: 58, at: "1.713765178 s", kind: disk-slow, nodes: n1, amount: "21.963764 ms", for: "120.488629 ms", salt: 135062429}
    - {n: 59, at: "1.715172601 s", kind: link, nodes: n1, to: clients, netem: "loss 15% duplicate 20% reorder 30%", for: "214.20927 ms", salt: 3794175545}
    - {n: 61, at: "1.715422625 s", kind: kill, nodes: n1, for: "18.586053 ms", salt: 2391983167}
    - {n: 60, at: "1.715507481 s", kind: disk-full, nodes: n1, for: "39.484172 ms", salt: 924132379}
    - {n: 3, at: "1.886460223 s", kind: partition, nodes: n1, to: clients, for: "172.779923 ms", salt: 1153436516}
  random: []
expect:
  elections: none
  operations: none
  availability: none
  leader_within: none
  recovery_within: none
  caught_up_within: none
  answer_within: none
  views_within: none
  drained_within: none
  liveness:
    within: none
    core: majority
buggify: false
explore:
  spread: "1 ms"
