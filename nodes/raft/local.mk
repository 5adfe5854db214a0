# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/raft.c %D%/raft.h
libnodes_a_SOURCES += %D%/raft_election.c %D%/raft_election.h
libnodes_a_SOURCES += %D%/raft_follower.c
libnodes_a_SOURCES += %D%/raft_backlog.c %D%/raft_backlog.h
libnodes_a_SOURCES += %D%/raft_headway.c %D%/raft_headway.h
libnodes_a_SOURCES += %D%/raft_idle.c %D%/raft_idle.h
libnodes_a_SOURCES += %D%/raft_invariants.c %D%/raft_invariants.h
libnodes_a_SOURCES += %D%/raft_install.c %D%/raft_install.h
libnodes_a_SOURCES += %D%/raft_live.c %D%/raft_live.h
libnodes_a_SOURCES += %D%/raft_log.c %D%/raft_log.h
libnodes_a_SOURCES += %D%/raft_members.c %D%/raft_members.h
libnodes_a_SOURCES += %D%/raft_members_change.c
libnodes_a_SOURCES += %D%/raft_quorum.c
libnodes_a_SOURCES += %D%/raft_monitor.c %D%/raft_monitor.h
libnodes_a_SOURCES += %D%/raft_inspect.c %D%/raft_inspect.h
libnodes_a_SOURCES += %D%/raft_read.c %D%/raft_read.h
libnodes_a_SOURCES += %D%/raft_record.c %D%/raft_record.h
libnodes_a_SOURCES += %D%/raft_recovery.c %D%/raft_recovery.h
libnodes_a_SOURCES += %D%/raft_replication.c %D%/raft_replication.h
libnodes_a_SOURCES += %D%/raft_scrub.c
libnodes_a_SOURCES += %D%/raft_snapshot.c %D%/raft_snapshot.h
libnodes_a_SOURCES += %D%/raft_storage.c %D%/raft_storage.h
libnodes_a_SOURCES += %D%/raft_transfer.c %D%/raft_transfer.h
libnodes_a_SOURCES += %D%/raft_wire.c %D%/raft_wire.h
libnodes_a_SOURCES += %D%/raft_witness.c %D%/raft_witness.h

EXTRA_DIST += %D%/README.md %D%/files.md
