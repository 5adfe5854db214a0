# SPDX-License-Identifier: Apache-2.0
# Published bugs that general scenarios have to find.
SHELL_TESTS += %D%/test_hunt.sh
EXTRA_DIST += %D%/README.md %D%/hunt.py %D%/bugs.ini %D%/lines.lua %D%/owned.lua \
	%D%/dqlite.go %D%/dqlite.yaml %D%/etcd-mix.lua %D%/etcd.yaml %D%/hashicorp-raft.go \
	%D%/hashicorp-raft.yaml %D%/influxdb.yaml %D%/redis.yaml \
	%D%/tarantool-server.lua %D%/tarantool.yaml
EXTRA_DIST += %D%/newest/bugs.ini %D%/newest/etcd.yaml
EXTRA_DIST += %D%/newest/nats.yaml %D%/newest/nats-mix.lua %D%/newest/confirm/jetstream.py \
	%D%/newest/confirm/nats-ack-forgotten.py %D%/newest/confirm/nats-compressed-last-block.py \
	%D%/newest/confirm/nats-empty-block-dropped.py %D%/newest/confirm/nats-index-matches-zeros.py \
	%D%/newest/confirm/nats-interest-scale-up.py %D%/newest/confirm/nats-limit-at-start.py \
	%D%/newest/confirm/nats-replaced-message.py %D%/newest/confirm/nats-purge-twice.py \
	%D%/newest/confirm/nats-block-without-key.py %D%/newest/confirm/nats-scale-up-unchecked.py \
	%D%/newest/confirm/nats-scale-down-unsynced.py %D%/newest/confirm/nats-stale-first-message.py \
	%D%/newest/confirm/nats-half-batch.py %D%/newest/confirm/nats-interest-hole.py \
	%D%/newest/confirm/nats-interest-scale-back.py %D%/newest/confirm/nats-scale-up-observers.py \
	%D%/newest/confirm/nats-scale-up-unsynced.py %D%/newest/confirm/nats-slow-log-repair.py \
	%D%/newest/confirm/nats-stop-drops-consumer.py %D%/newest/confirm/nats-settings-checksum.py \
	%D%/newest/confirm/nats-behind-own-snapshot.py
EXTRA_DIST += %D%/newest/redis.yaml %D%/newest/redis.lua %D%/newest/redis-mix.lua %D%/newest/kvrocks.yaml \
	%D%/newest/confirm/resp.py %D%/newest/confirm/kvrocks-blocking-in-pipeline.py \
	%D%/newest/confirm/kvrocks-blocking-in-script.py %D%/newest/confirm/kvrocks-full-sync-not-durable.py \
	%D%/newest/confirm/kvrocks-pfmerge.py %D%/newest/confirm/kvrocks-slaveof-in-shutdown.py \
	%D%/newest/confirm/redis-claim-consumer.py %D%/newest/confirm/redis-cycle-of-replicas.py \
	%D%/newest/confirm/redis-delivery-count.py %D%/newest/confirm/redis-zrangestore-freed.py \
	%D%/newest/confirm/redis-empty-stream-node.py %D%/newest/confirm/redis-pending-deleted.py \
	%D%/newest/confirm/redis-repeated-xadd.py %D%/newest/confirm/redis-vadd-cas.py \
	%D%/newest/confirm/redis-vadd-update.py %D%/newest/confirm/redis-vector-rewrite.py \
	%D%/newest/confirm/kvrocks-copy-revives.py %D%/newest/confirm/kvrocks-failed-full-sync.py \
	%D%/newest/confirm/kvrocks-linsert-in-multi.py %D%/newest/confirm/kvrocks-silent-master.py \
	%D%/newest/confirm/redis-expired-at-load.py %D%/newest/confirm/redis-hpersist.py \
	%D%/newest/confirm/redis-one-sided-meet.py %D%/newest/confirm/redis-slot-given-back.py \
	%D%/newest/confirm/redis-dangling-delref.py %D%/newest/confirm/redis-late-cancel.py \
	%D%/newest/confirm/redis-reply-before-save.py %D%/newest/confirm/redis-slot-lost-in-pause.py \
	%D%/newest/confirm/kvrocks-half-emptied.py \
	%D%/newest/confirm/redis-cancelled-snapshot.py %D%/newest/confirm/redis-silent-target.py \
	%D%/newest/confirm/redis-reused-client-id.py %D%/newest/confirm/redis-reply-before-sync.py
EXTRA_DIST += %D%/newest/blobs.lua %D%/newest/s3.lua %D%/newest/garage-admin.lua \
	%D%/newest/garage.lua %D%/newest/garage.yaml %D%/newest/seaweedfs.lua %D%/newest/seaweedfs.yaml \
	%D%/newest/confirm/garage-aborted-overwrite.py %D%/newest/confirm/garage-deleted-in-list.py \
	%D%/newest/confirm/garage-first-start.py %D%/newest/confirm/garage-repair-at-stop.py \
	%D%/newest/confirm/garage.py %D%/newest/confirm/seaweedfs-delete-during-encode.py \
	%D%/newest/confirm/seaweedfs-half-vacuum.py %D%/newest/confirm/seaweedfs-incomplete-lookup.py \
	%D%/newest/confirm/seaweedfs-index-not-synced.py %D%/newest/confirm/seaweedfs-local-socket.py \
	%D%/newest/confirm/seaweedfs-write-without-volume.py %D%/newest/confirm/seaweedfs.py \
	%D%/newest/confirm/seaweedfs-replica-not-synced.py %D%/newest/confirm/seaweedfs-empty-messages.py \
	%D%/newest/confirm/seaweedfs-failed-move.py %D%/newest/confirm/seaweedfs-shard-move-undeletes.py \
	%D%/newest/confirm/seaweedfs-repeated-key.py %D%/newest/confirm/real.py

.PHONY: hunt
hunt: seedbed seedbed-linux
	@$(srcdir)/%D%/hunt.py $(HUNT)
