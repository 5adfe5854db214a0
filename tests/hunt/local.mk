# SPDX-License-Identifier: Apache-2.0
# Published bugs that general scenarios have to find.
SHELL_TESTS += %D%/test_hunt.sh
EXTRA_DIST += %D%/README.md %D%/hunt.py %D%/seedbed-known.yaml %D%/lines.lua \
	%D%/dqlite.go %D%/dqlite.yaml %D%/etcd-mix.lua %D%/etcd.yaml %D%/hashicorp-raft.go \
	%D%/hashicorp-raft.yaml %D%/influxdb.yaml %D%/redis.yaml \
	%D%/tarantool-server.lua %D%/tarantool.yaml
EXTRA_DIST += $(wildcard $(addprefix $(srcdir)/%D%/newest/,*.yaml *.lua confirm/*.py confirm/*.md))
EXTRA_DIST += %D%/show.py $(wildcard $(srcdir)/%D%/findings/* $(srcdir)/%D%/clusters/*.*)

.PHONY: hunt
hunt: seedbed seedbed-linux
	@$(srcdir)/%D%/hunt.py $(HUNT)
EXTRA_DIST += %D%/results.md
