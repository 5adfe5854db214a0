# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/counter_client.c %D%/counter_client.h
libnodes_a_SOURCES += %D%/counter_wire.c %D%/counter_wire.h
libnodes_a_SOURCES += %D%/raft_counter.c %D%/raft_counter.h

EXTRA_DIST += %D%/README.md
