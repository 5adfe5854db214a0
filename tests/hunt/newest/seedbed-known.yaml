# SPDX-License-Identifier: Apache-2.0
# What the scenarios of this folder have found. ../README.md describes the reasons.

- name: ack-forgotten
  scenario: nats
  message: 'comes again after its confirmed'
  log: '"num_replicas":1|scale\s1'
  unless: 'past last stream sequence'
  reason: A consumer with one replica confirms an acknowledgement, and its process ends before the write.
- name: batch-without-interest
  scenario: nats
  message: 'two messages have the sequence number|a message is lost'
  log:
    - 'Restoring partial batch write'
    - '"retention":"interest"'
  unless: 'cluster recovering state'
  reason: A start restores the rest of a batch before it loads the consumer, and writes only records of skipped numbers.
- name: behind-own-snapshot
  scenario: nats
  message: 'not true within 60 s.*503'
  log:
    - '^\[ *1\d\d\..*catchup aborted, no leader'
    - ': crash n'
  unless: 'Error recreating|s2: (corrupt|unsupported) input'
  reason: A power loss takes a replica's last sequence number after a purge. A majority then waits to catch up.
- name: block-without-key
  scenario: nats
  message: 'not true within|a message is lost|the stream ends at|the sequence number falls|a counter is|two messages have'
  log: '(Error recreating stream "\w+"|Error creating filestore WAL): corrupt state file'
  reason: An empty block has only a temporary key file, and the next start fails to load its store.
- name: compressed-last-block
  scenario: nats
  message: 'not true within|a message is lost|the stream ends at'
  log:
    - 's2: (corrupt|unsupported) input'
    - 'new stream leader'
    - '"num_replicas":3|scale\s[23]'
  reason: A replica cuts its stream after a kill. Its last block then has plain messages behind compressed ones.
- name: consumer-rewound
  scenario: nats
  message: 'comes again after its confirmed'
  log:
    - 'delivered sequence \d+ past last stream sequence'
    - '"num_replicas":3|scale\s[23]'
  unless: 'Error recreating'
  reason: A start sets a consumer with one replica back to the end of the blocks, before the Raft log restores the rest.
- name: deletion-cut-off
  scenario: nats
  message: 'two replicas have different'
  log:
    - '"max_msgs_per_subject":3'
    - '"num_replicas":3|scale\s[23]'
    - '"no_erase":true'
  unless: '"retention":"interest"|Error recreating|s2: (corrupt|unsupported) input'
  reason: A start cuts off a tombstone. The next start counts the deleted message, and removes an older one.
- name: empty-block-dropped
  scenario: nats
  message: 'not true within|a message is lost|the stream ends at|the sequence number falls'
  log: 's2: (corrupt|unsupported) input'
  unless: '(?s)\A(?=.*new stream leader).*("num_replicas":3|scale\s[23])'
  reason: A start removes an empty block, and the next message goes into the compressed block before it.
- name: half-batch
  scenario: nats
  message: 'two messages have the sequence number|a message is lost|the stream ends at'
  log:
    - 'Restoring partial batch write'
    - 'cluster recovering state'
  reason: A start in a cluster logs that it restores the rest of a batch, and stores none of it.
- name: index-matches-zeros
  scenario: nats
  message: 'counts its messages wrongly|a message is lost|the sequence number falls'
  log: 'Filestore \[log\] indexCacheBuf corrupt record state.* rl 0'
  unless: 'consumer remapping'
  reason: A start accepts the old index.db of an empty block, because the block ends in zeros.
- name: interest-hole
  scenario: nats
  message: 'a message is lost|two replicas have different'
  log:
    - '"retention":"interest"'
    - '"num_replicas":3|scale\s[23]'
    - ': crash n'
  unless: 'Error recreating stream "log"|All consumers not online|consumer remapping|s2: (corrupt|unsupported) input'
  reason: A replica loses its first messages with its power. The Raft log restores them, and a compaction removes them.
- name: interest-scale-back
  scenario: nats
  message: 'a message is lost|two replicas have different'
  log:
    - '"retention":"interest"'
    - '"num_replicas":3|scale\s[23]'
    - 'scale\s[12]'
  unless: 'All consumers not online|from "C-R1F\S* to "C-R1F|s2: (corrupt|unsupported) input'
  reason: The consumer leaves a replica, which removes its messages. The replica stays, because the stream grows again.
- name: interest-scale-down
  scenario: nats
  message: 'a message is lost'
  log:
    - '"retention":"interest"'
    - 'from "C-R1F\S* to "C-R1F'
  unless: 'All consumers not online|s2: (corrupt|unsupported) input'
  reason: The consumer shrinks to one server, and then follows the stream to another, which has removed its messages.
- name: interest-scale-up
  scenario: nats
  message: 'a message is lost|two replicas have different|the consumer misses|a replaced message is back'
  log:
    - '"retention":"interest"'
    - 'All consumers not online'
  reason: A new replica has no consumer yet, and drops the messages that come meanwhile.
- name: limit-at-start
  scenario: nats
  message: 'a message is lost|two replicas have different'
  log:
    - '"max_msgs_per_subject":[13]'
    - '"max_bytes":100000|"max_msgs":20'
  unless:
    - 'All consumers not online|Error recreating|s2: corrupt input|corrupt record state|inconsistency on write'
    - '"num_replicas":3,"retention":"interest"'
    - '(?s)\A[^\n]*two replicas.*"no_erase":true'
  reason: A start counts replaced messages towards a limit, and removes the oldest message.
- name: pending-miscounted
  scenario: nats
  message: 'the consumer misses'
  log:
    - 'STREAM.MSG.DELETE.log'
    - 'consumer remapping|(?s:new consumer leader.*new consumer leader)'
  unless: ': (crash|kill|stop) n|bad pending entry|All consumers not online'
  reason: A consumer counts its messages during a deletion. Its num_pending is then one too low.
- name: purge-skips-pending
  scenario: nats
  message: 'the consumer misses'
  log: 'error on write store state from purge: bad pending entry'
  reason: A rollup removes a pending message, and the next acknowledgement moves the floor past an older pending one.
- name: purge-twice
  scenario: nats
  message: 'not true within 60 s.*no answer|a message is lost|counts its messages wrongly|two replicas have different'
  log:
    - 'Filestore \[log\] Stream state encountered internal inconsistency on write'
    - 'STREAM.PURGE.log\s\{"seq"'
  unless: 'All consumers not online|"num_replicas":3,"retention":"interest"'
  reason: A purge ends at a deleted last message. After the next purge, a publish loops forever.
- name: replaced-message
  scenario: nats
  message: 'a (replaced|removed) message is back|the consumer misses'
  log:
    - '"max_msgs_per_subject":[13]|"max_msgs":20'
    - ': (crash|kill|stop) n'
  unless: 'orphaned durable consumer'
  reason: The newer message is deleted, and a start without index.db finds the older one.
- name: scale-down-unsynced
  scenario: nats
  message: 'a message is lost|two replicas have different'
  log:
    - '"num_replicas":3|scale\s[23]'
    - 'scale\s1'
    - ': crash n'
  unless: 'All consumers not online|Error recreating|s2: corrupt input|"max_msgs_per_subject":[13]|"retention":"interest"'
  reason: The stream has one replica in its settings, and an older block loses its end at a power loss.
- name: scale-up-observers
  scenario: nats
  message: 'not true within 60 s.*503'
  log:
    - 'stream remapping .* from "S-R1F'
    - '^\[ *([6-9]|1\d)\d\..* stream ''\$G > log'' has NO quorum'
  unless: 'is ahead of stream.s last sequence 0|Error recreating|s2: (corrupt|unsupported) input'
  reason: The new replicas have restarted as observers, and refuse their votes to the old one, whose log is shorter.
- name: scale-up-unchecked
  scenario: nats
  message: 'an update ignores a newer message|a message is stored twice'
  log: 'stream remapping .* from "S-R1F'
  reason: Two messages with the same expected sequence number or id are stored just after the stream gets a Raft group.
- name: scale-up-unsynced
  scenario: nats
  message: 'two messages have the sequence number|the sequence number falls'
  log:
    - 'stream remapping .* from "S-R1F'
    - 'is ahead of stream''s last sequence 0'
    - ': crash n'
  unless: 'Error recreating|corrupt record state'
  reason: An emptied stream that grows loses the record of its last sequence number before it has a Raft snapshot.
- name: settings-checksum
  scenario: nats
  message: 'not true within 60 s|a message is lost|the stream ends at|the sequence number falls|a counter is'
  log: 'Stream metafile .* checksums do not match'
  reason: A server ends between the renames of meta.inf and meta.sum, and the next start skips the stream.
- name: slow-log-repair
  scenario: nats
  message: 'does not become the leader'
  log: '^\[ *[6-9]\d\..*Expected first catchup entry'
  unless: 's2: (corrupt|unsupported) input'
  reason: A former leader drops one uncommitted entry for each attempt to catch up, and an attempt takes seconds.
- name: stale-first-message
  scenario: nats
  message: 'not true within 60 s.*no answer'
  log:
    - '"max_msgs_per_subject":3'
    - 'Batch-Commit'
  unless: 'inconsistency on write|Error recreating|s2: corrupt input'
  reason: A compaction drops the deleted last message of a subject, and the publish that reaches the limit loops forever.
- name: stop-drops-consumer
  scenario: nats
  message: 'the consumer misses'
  log:
    - 'orphaned durable consumer'
    - 'Trapped "terminated"'
  reason: A server gets SIGTERM while it recovers, and its last snapshot of the metadata has no consumer.

- name: cancelled-snapshot
  scenario: redis
  message: 'listLength\(asmManager->tasks\) == 1'
  reason: A shutdown cancels a migration, and its delayed snapshot still starts in the same tick.
- name: claim-consumer
  scenario: redis
  message: 'consumers of a stream differs'
  reason: XCLAIM or XAUTOCLAIM creates a consumer and claims nothing. Neither the log nor a replica gets the consumer.
- name: cycle-of-replicas
  scenario: redis
  message: 'not true within .*(timeout: no answer|the cluster is down)'
  log: '(node \d \|).*Ignore stale message(?![\s\S]*\1)'
  reason: A node takes two others for each other's replica after a stale ping, and never leaves clusterNodeGetMaster.
- name: dangling-delref
  scenario: redis
  message: 'a pending entry of a stream is extra'
  reason: XDELEX with DELREF removes a pending entry whose message is gone, and is not propagated.
- name: delivery-count
  scenario: redis
  message: 'a pending entry of a stream differs'
  log: '\[(c\d) \d+\]\s~=\s\[\1 \d+\]'
  reason: XREADGROUP with the id 0 counts a delivery only at the master.
- name: empty-stream-node
  scenario: redis
  message: 'not true within|failed at every start'
  log: 'Stream listpack bad entry count'
  reason: A trim by MINID leaves a node of a stream without entries, and the loader refuses it.
- name: expired-at-load
  scenario: redis
  message: 'a field of a hash differs after a restart'
  reason: The load of the log takes a field for expired, and so HSETEX with FXX or HINCRBY has another result.
- name: hpersist
  scenario: redis
  message: 'a field of a hash is missing'
  reason: The load of the log, or a replica that lags, ignores HPERSIST because the field's old time has passed.
- name: late-cancel
  scenario: redis
  message: 'an acknowledged write is lost'
  log: 'Migrate task \w+ failed.*Cancelled due to user request \(state: stream-eof'
  reason: The source of a migration is cancelled after the handoff, and accepts writes for a slot that it has lost.
- name: one-sided-meet
  scenario: redis
  message: 'does not know all others|know about node|Unknown node|the cluster is down'
  log: 'know all others|\A(?![\s\S]*node 1 \|.*state changed: ok)[\s\S]*state changed: ok'
  reason: A packet is lost, and the receiver of a MEET gives up its handshake. Only the sender knows the other.
- name: pending-deleted
  scenario: redis
  message: 'a pending entry of a stream is missing'
  log: 'base\.aof'
  reason: A rewrite without the preamble restores pending entries with XCLAIM, which ignores deleted messages.
- name: repeated-xadd
  scenario: redis
  message: 'error to its \S+ after processing the command ''xadd'''
  reason: The log has a repeated XADD with IDMP and the id "*". A start adds it again, and refuses all later entries.
- name: reply-before-sync
  scenario: redis
  message: 'an acknowledged write is lost'
  log: 'lost [1-9]\d* un-synced bytes'
  unless: 'Cancelled due to user request \(state: stream-eof'
  reason: beforeSleep runs a write from an I/O thread after its sync and replies. A power loss precedes the next sync.
- name: reused-client-id
  scenario: redis
  message: 'error to its master after|in a replica'
  log:
    - 'Starting to deliver RDB to replica \S+ but it has no associated main channel'
    - 'request\w* by replica (\S+) \(rdb-channel\)\n.*\n.*RDB and replication stream to replica: (?!\1)'
  reason: An RDB channel names a client id from before the master's restart, and so starts another replica's stream.
- name: silent-source
  scenario: redis
  message: 'a migration does not end'
  log: '(node \d \|).*Import task \w+ started(?![\s\S]*\1.*(Import task|Source node replied|Node configuration))'
  reason: The source of a migration loses power before its first reply, and the target waits for that.
- name: silent-target
  scenario: redis
  message: 'a migration does not end'
  log: '(node \d \|).*Migrate task \w+ started(?![\s\S]*\1.*(Migrate task|for SYNC|Node configuration))'
  reason: The target of a migration loses power before its second connection, and the source waits for that.
- name: slot-given-back
  scenario: redis
  message: 'not the owner of hash slot|disagree about the slots'
  log: '\| move\s'
  reason: The target of a move has not heard of the source's epoch. An old message of the source takes the slot back.
- name: slot-lost-in-pause
  scenario: redis
  message: 'isPausedActions\(PAUSE_ACTION_REPLICA\)'
  reason: A master hears that it has lost a slot while a manual failover pauses its writes, and deletes the slot's keys.
- name: vadd-cas
  scenario: redis
  message: 'fakeClient->flags & CLIENT_BLOCKED'
  reason: The log has a VADD with CAS, which blocks the client that loads it.
- name: vadd-update
  scenario: redis
  message: 'an element of a vectorset differs'
  reason: A VADD for an existing element reaches neither the log nor a replica.
- name: vector-rewrite
  scenario: redis
  message: ':C .* crashed by signal: 11'
  log: 'Background append only file rewriting started'
  reason: A rewrite without the preamble calls the missing aof_rewrite of vector sets.
- name: zrangestore-freed
  scenario: redis
  message: ':[MS] .* crashed by signal: 11'
  log: '\(zrangeGenericCommand'
  reason: ZRANGESTORE replaces its own source, and key-memory-histograms then measures the freed object.

- name: blocking-in-script
  scenario: kvrocks
  message: 'XReadGroup|event_free|UnblockOnStreams|::ExecuteCommands|::SetArgs|redis::Array|crash in atomic_load_p'
  reason: XREADGROUP with BLOCK in a script leaves callbacks to its freed command.
- name: copy-revives
  scenario: kvrocks
  message: 'of a (hash|set|zset|stream) (is extra|is missing|differs) in a replica|no answer from \S+ \(damaged\)'
  reason: COPY or RENAME gives a value a name that it has had before. Old fields return, and a lag can be negative.
- name: failed-full-sync
  scenario: kvrocks
  message: '^#\d|killed by SIGSEGV'
  log:
    - 'Failed to parallel fetch files'
    - '(node \d \|).*Waiting for closing DB.*\n((?!.*\1.*(restoring the backup|Ready to)).*\n)*.*\1.*Ooops'
  reason: A replica has emptied its database for a full sync. The fetch fails, and a command uses the closed database.
- name: full-sync-not-durable
  scenario: kvrocks
  message: 'not true within.*\(refused\)|failed at every start|after a restart'
  log:
    - 'Failed to open the database: .*Corruption: (Sst file size|Bad table magic|block checksum|CURRENT|properties uns)'
    - 'restoring the backup'
  reason: A node loses power after a full sync, and the fetched tables are empty or have zeros.
- name: half-emptied
  scenario: kvrocks
  message: 'not true within.*\(refused\)|failed at every start'
  log: 'Failed to open the database: .*No such file or directory'
  reason: A replica loses power while it empties its database for a full sync. CURRENT is left, and a table is gone.
- name: linsert-in-multi
  scenario: kvrocks
  message: 'not true within.*no answer from \S+ \(timeout\)'
  reason: A transaction has a write and then LINSERT, and its worker never leaves List::Insert.
- name: pfmerge
  scenario: kvrocks
  message: 'HyperLogLog::Merge'
  reason: The target of PFMERGE has another type.
- name: phantom-replica
  scenario: kvrocks
  message: 'can''t replicate your own replicas'
  log: 'failed to send OK response to the replica'
  reason: A connection is reset before the reply to PSYNC. The master lists that replica for good, and refuses SLAVEOF.
- name: silent-master
  scenario: kvrocks
  message: 'a replica has no link'
  log: '(node \d \|).*(waiting for response|Try to use (new )?psync|Start syncing|[Ff]etch)(?![\s\S]*\1.*replication\.cc)'
  reason: The master forgets a connection in the handshake or a fetch, and the replica waits 120 s for TCP's keepalive.
- name: slaveof-in-shutdown
  scenario: kvrocks
  message: 'in main at'
  log:
    - '(node \d \|).*Signal Terminated.*\n((?!.*\1.*main\.cc).*\n)*.*\1.*Clean old synced checkpoint'
    - 'terminate called without an active exception'
  reason: CLIENT KILL TYPE master starts a new thread for replication while the server stops.

- name: late-revoke
  scenario: etcd
  message: 'a lease ends early'
  log: '"took":"[1-9][\d.]*s".*lease_revoke'
  reason: A leader stalls in a revocation and is deposed. Before it learns that, it revokes leases that are renewed.
- name: old-database
  scenario: etcd
  message: '.'
  log: '(?s)\] (node \d) \| [^\n]*opened snapshot backend.*\] \1 \| [^\n]*non-snap file; skipping[^\n]*snap.db'
  reason: A power loss undoes the rename of a snapshot, and the old database already has that snapshot's index.
- name: unknown-lease
  scenario: etcd
  message: 'a lease ends early'
  log: 'partition|clog'
  unless: '"took":"[1-9][\d.]*s".*lease_revoke'
  reason: A leader that is cut off says that a lease of its successor has ended.

- name: aborted-overwrite
  scenario: garage
  message: '^(?!.*power loss).*(a value is lost|a list lacks an object|an object stays unreadable)'
  log: '(?s)\| PUT\s/(c\S+)\s\S+\s\S+/(5000|12000)\s[^\n]*(no answer|\s503\n).*\| \1\s(is false|not true[^\n]*closed)'
  reason: A PUT ends during its last step. The key is then gone, or has the old object without its list of blocks.
- name: deleted-in-list
  scenario: garage
  message: 'a list has a deleted object'
  log: '(?s)\| DELETE\s/(c\S+)\s\S+\s+204.*\| \1\sis listed with the size\s\d'
  reason: A node has missed a deletion, and the other node of the quorum leaves its marker out of the list.
- name: first-start
  scenario: garage
  message: 'rpc/system.rs|Mismatched content for marker|after a power loss, (writes keep failing|an object stays)'
  log: 'Corrupt node_key file|Mismatched content for marker'
  reason: A power loss leaves the files of the first start empty.
- name: repair-at-stop
  scenario: garage
  message: 'background/mod.rs'
  log: 'Could not put worker in queue'
  reason: A repair is requested after SIGTERM.

- name: delete-during-encode
  scenario: seaweedfs
  message: '^(?!.*power loss).*a deleted value is back'
  log: 'generateEcShards'
  unless: 'Successfully completed EC'
  reason: A deletion goes to the shards, and a read to the volume that ec.encode has not removed yet.
- name: empty-messages
  scenario: seaweedfs
  message: 'steps'
  log: '(?s)\+ client (\.master@\S+)\s(?:(?!- client \1).)*\+ client \1.*- client \1'
  unless: 'steps: node (\d) took \d+ % [a-z ]+(\d), node \2 took [34]\d % [a-z ]+\1'
  reason: The old stream of a restarted client ends, and the master then floods the new one with empty messages.
- name: encode-leaves-replica
  scenario: seaweedfs
  message: '^(?!.*power loss).*a deleted value is back'
  log: '(?s)Created Volume 1 on \S+:(n\d)(?!.*deleted volume 1 from \1).*completed EC.*\| GET\s1,\S+\s\1'
  reason: The master has lost sight of a replica during ec.encode. Later it names only that replica, and not the shards.
- name: evicted-master
  scenario: seaweedfs
  message: 'writes keep failing'
  log: '(?s)master (n\d:\d+) didn''t respond(?!.*adding new raft server: \1).*not true within 90 s[^\n]*assign[^\n]*\1'
  reason: The leader removes a master that it cannot reach, and misses its return. That master never knows a leader.
- name: failed-move
  scenario: seaweedfs
  message: '^(?!.*power loss).*(a value is lost|value is back)'
  log: '(copy|tail) volume \d+ from .*: rpc error'
  reason: The shell loses its connection to the target of a move. The copy stays there, and gets no writes.
- name: half-vacuum
  scenario: seaweedfs
  message: 'a file stays unreadable|^(?!.*power loss).*a value is lost'
  log:
    - 'volumeDataIntegrityChecking failed'
    - '(?s)\| PUT\s(\d+)(,\w+)\s(?!.*\| PUT\s\1\2\s\S+\s\S+\strue).*Committing volume \1 .*\| \1\2\s(not true|is false)'
  reason: A kill or a power loss leaves the rename of .cpd without that of .cpx.
- name: incomplete-lookup
  scenario: seaweedfs
  message: 'writes keep failing'
  log: 'not true within .* is less than volume \d+ replication copy count'
  reason: A volume server looks up a volume while a replica is away, and keeps that answer.
- name: index-not-synced
  scenario: seaweedfs
  message: 'after a power loss, (a value is lost|an old value is back)'
  log: '(?s)\| PUT\s(\S+)\s\S+\s(\S+)\strue(?:(?!\| (?:PUT|DELETE)\s\1).)*\| GET\s\1\s\2'
  reason: A write with fsync=true is acknowledged, and a power loss takes its entry in the index.
- name: local-socket
  scenario: seaweedfs
  message: 'a file stays unreadable'
  log: 'peers:n1:9333,n2:9333'
  reason: With equal ports, which the scenario avoids, each node takes itself for the leading master.
- name: move-reverts
  scenario: seaweedfs
  message: '^(?!.*power loss).*value is back'
  log: '(?s)Committing volume (\d+) .* \1 from \S+ to (\S+).*PUT\s(\1,\w+)\s\S+\s\2\strue.*moved volume \1.*GET\s\3'
  reason: A vacuum has reordered the records. A move sends old ones again, and they replace a write at the target.
- name: proxy-loop
  scenario: seaweedfs
  message: 'steps: node (\d) took \d+ % [a-z ]+(\d), node \2 took [34]\d % [a-z ]+\1'
  log: 'request remote url \S+proxied=true'
  reason: Two volume servers that have lost a volume pass a read back and forth until they have no more ports.
- name: remembered-leader
  scenario: seaweedfs
  message: 'a file stays unreadable|writes keep failing'
  log: '(?s)node 1 \|[^\n]*skip bootstrap: existing leader n1:(?!.*leader change event)'
  reason: All masters have deleted their logs. Two still name the first as the leader, so it founds no cluster.
- name: repeated-key
  scenario: seaweedfs
  message: 'two file ids have the key'
  unless:
    - 'use snowflake seq id'
    - '(?s)have the key (\S+)\n.*\| PUT\s\1\w{8}\s\S+\s\S+\strue.*updating leveldb index'
  reason: A new leader counts on from the highest stored key, and repeats a key whose file was not written yet.
- name: repeated-volume
  scenario: seaweedfs
  message: 'a value is lost'
  log: '(?s)Registered Volume (\d+) on.*Created Volume \1 on.*\| GET\s\1,'
  reason: A master has deleted its log, and creates a volume with the id of one whose server it has not heard from yet.
- name: replica-not-synced
  scenario: seaweedfs
  message: 'after a power loss, (a value is lost|an old value is back|a file stays unreadable)'
  unless:
    - '(?s)\| PUT\s(\S+)\s\S+\s(\S+)\strue(?:(?!\| (?:PUT|DELETE)\s\1).)*\| GET\s\1\s\2'
    - '(?s)\| PUT\s(\d+)(,\w+)\s(?!.*\| PUT\s\1\2\s\S+\s\S+\strue).*Committing volume \1 .*\| \1\2\snot true'
  reason: A replica that got a write from another volume server lacks its bytes after a power loss.
- name: second-cluster
  scenario: seaweedfs
  message: 'leader\.elected\.at\.same\.term'
  log: '(?s)is back, start number.*Initializing new cluster.*Initializing new cluster'
  reason: The restarted first master has deleted its log, and makes itself the leader of a term that another has won.
- name: shard-move-undeletes
  scenario: seaweedfs
  message: '^(?!.*power loss).*a deleted value is back'
  log: '(?s)\| DELETE\s(\S+)\sfalse\s\S+\strue.*moved ec shard.*Successfully completed EC.*\| GET\s\1'
  unless: '(?s)Created Volume 1 on \S+:(n\d)(?!.*deleted volume 1 from \1).*completed EC.*\| GET\s1,\S+\s\1'
  reason: A shard moves to the server that has recorded a deletion, and the index that comes with it lacks the deletion.
- name: stale-vacuum-index
  scenario: seaweedfs
  message: '^(?!.*power loss).*a file stays unreadable'
  log: '(?s)file: data/(\d+)\.cpx(?:(?!Committing volume \1 ).)*file: data/\1\.cpx.*\1\.dat read 0 dataSize'
  reason: A stop interrupts a vacuum. The next one keeps its entries in LevelDB, also that of a file deleted since.
- name: torn-record
  scenario: seaweedfs
  message: 'after a power loss, a file has wrong bytes'
  log: 'has 0 bytes'
  reason: A power loss leaves the header of a record, and zeros behind it. The server takes that for an empty file.
- name: unanswered-heartbeat
  scenario: seaweedfs
  message: 'writes keep failing'
  log: '(?s)node (\d) \| power loss.*Node at n\1:.*not true within 90 s[^\n]*assign[^\n]*node n\1'
  unless: 'didn''t respond to pings'
  reason: A master loses power before it answers the leader, which waits without a deadline and sends it nothing more.
- name: vacuum-forgets-key
  scenario: seaweedfs
  message: 'two file ids have the key'
  log: '(?s)have the key (\S+)\n.*\| PUT\s\1\w{8}\s\S+\s\S+\strue.*updating leveldb index'
  reason: After a vacuum, an index in LevelDB reports 0 as its highest key. A new leader repeats keys of stored files.
- name: write-during-move
  scenario: seaweedfs
  message: '^(?!.*power loss).*(a value is lost|value is back)'
  log: '(?s)tailing volume (\d+) from (\S+)(?:(?!moved volume|failed to move).)*\| GET\s\1,\w+\s\2'
  reason: The target of a move accepts a change, and the source serves the old state until the move ends.
- name: write-without-volume
  scenario: seaweedfs
  message: '^(?!.*power loss).*(a value is lost|value is back)'
  log: '(?s)deletes volume (\d+)\s.*\| (?:PUT|DELETE)\s(\1,\w+)\s\S+\s\S+\strue.*\| GET\s\2'
  unless: '(?s)\A[^\n]*deleted value is back.*generateEcShards'
  reason: A server that has lost a volume to a move or to ec.encode acknowledges a write to it.
