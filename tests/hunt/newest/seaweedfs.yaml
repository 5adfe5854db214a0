# Needs: conda-forge/seaweedfs=4.18
title: SeaweedFS keeps its files through vacuums, moves and all faults, and takes new ones afterwards
duration: 400 s
extra_steps: 20000 # Ends the flood of the bug empty-messages after about a second.
shared_start: {until: faults, seeds: 4}
nodes:
  count: 3
  clock: {offset: 50 ms}
  command: | # The ports differ, since `weed server` sends to itself what is meant for the same port of another host.
    [ -e /tmp/up ] || mkdir data 2>&- || echo power loss
    : >/tmp/up
    export WEED_MASTER_SEQUENCER_SEQUENCER_SNOWFLAKE_ID=$NODE
    exec env/bin/weed -logtostderr server -dir data -ip $NODE_NAME -ip.bind 0.0.0.0 -master.telemetry=false \
      -master.peers n1:9331,n2:9332,n3:9333 -master.raftHashicorp=$HASHICORP -master.resumeState=$RESUME \
      -master.electionTimeout 1s -master.defaultReplication $COPIES -master.volumeSizeLimitMB 8 \
      -master.port 933$NODE -volume.port 808$NODE -volume.max 30 -volume.index $INDEX -volume.preStopSeconds 0
  share: [env]
  variables:
    HASHICORP: {choose: [true, false]}
    RESUME: {choose: [true, false]}
    COPIES: {choose: ["000", "001", "001", "002"]}
    INDEX: {choose: [memory, leveldb]}
    WEED_MASTER_SEQUENCER_TYPE: {choose: [raft, snowflake]}
    WEED_MASTER_VOLUME_GROWTH_COPY_1: 2
    WEED_MASTER_VOLUME_GROWTH_COPY_2: 2
    WEED_MASTER_VOLUME_GROWTH_COPY_3: 1
  restart: 1 s
  log: {ready: Start Seaweed volume server}
network: {links: delay 1ms 500us loss 0.1%}
disk: {sync: 3 ms}
clients:
  - count: 2
    start: 24 s
    timeout: 3 s
    script_file: seaweedfs.lua
    config:
      finish: 44 s
      think: {choose: [20..200 ms, 50..400 ms]}
      # Most seeds avoid the bugs index-not-synced, replica-not-synced and incomplete-lookup.
      fsync: {choose: [true, false, false, false, false, false, false, false]}
      new_volumes: {choose: [false, true, true, true, true, true, true, true]}
      updates: {choose: [true, false]}
      vacuums: {choose: [0%, 2%, 8%]}
  - start: 30 s
    background: true
    share: [env]
    variables: {TASK: {choose: ["", "", "", move, repair, encode]}}
    command: |
      case $TASK in
        move) set -- 'volumeServer.evacuate -node n2:8082 -apply' ;;
        repair) set -- 'volume.fix.replication -apply' 'volume.balance -apply' ;;
        encode) set -- 'ec.encode -volumeId 1 -force' ;;
        *) exit ;;
      esac
      printf '%s\n' lock "$@" unlock | env/bin/weed shell -master n1:9331,n2:9332,n3:9333 || true
faults: {start: 28 s, stop: 39 s, nemesis: [all]}
expect:
  script: |
    local keys, losses = {}, require("blobs").observe()
    on("assigned", function(id)
      keys[id.key], keys.twice = true, keys.twice or keys[id.key] and losses() == 0 and id.key
    end)
    at_end("unique", function() return assert(not keys.twice, "two file ids have the key " .. tostring(keys.twice)) end)
end_when: [clients]
