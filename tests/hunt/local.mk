# SPDX-License-Identifier: Apache-2.0
# Published bugs that general scenarios have to find.
SHELL_TESTS += %D%/test_hunt.sh
EXTRA_DIST += %D%/README.md %D%/hunt.py %D%/bugs.ini %D%/lines.lua %D%/owned.lua \
	%D%/dqlite.go %D%/dqlite.yaml %D%/etcd-mix.lua %D%/etcd.yaml %D%/hashicorp-raft.go \
	%D%/hashicorp-raft.yaml %D%/influxdb.yaml %D%/redis.yaml \
	%D%/tarantool-server.lua %D%/tarantool.yaml
EXTRA_DIST += %D%/newest/nats.yaml %D%/newest/nats-mix.lua %D%/newest/confirm/jetstream.py \
	%D%/newest/confirm/nats-ack-forgotten.py %D%/newest/confirm/nats-compressed-last-block.py \
	%D%/newest/confirm/nats-empty-block-dropped.py %D%/newest/confirm/nats-index-matches-zeros.py \
	%D%/newest/confirm/nats-interest-scale-up.py %D%/newest/confirm/nats-limit-at-start.py \
	%D%/newest/confirm/nats-replaced-message.py %D%/newest/confirm/nats-purge-twice.py \
	%D%/newest/confirm/nats-block-without-key.py

.PHONY: hunt
hunt: seedbed seedbed-linux
	@$(srcdir)/%D%/hunt.py $(HUNT)
