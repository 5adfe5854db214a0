# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/kv.c %D%/kv.h
libnodes_a_SOURCES += %D%/kv_wire.c %D%/kv_wire.h
libnodes_a_SOURCES += %D%/raft_kv.c %D%/raft_kv.h

EXTRA_DIST += %D%/README.md
