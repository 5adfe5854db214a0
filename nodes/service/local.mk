# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/service.c %D%/service.h
libnodes_a_SOURCES += %D%/call_facts.h
libnodes_a_SOURCES += %D%/service_album.c %D%/service_album.h
libnodes_a_SOURCES += %D%/service_clients.c %D%/service_clients.h
libnodes_a_SOURCES += %D%/service_client.c %D%/service_client.h
libnodes_a_SOURCES += %D%/service_clock.c %D%/service_clock.h
libnodes_a_SOURCES += %D%/service_events.c %D%/service_events.h
libnodes_a_SOURCES += %D%/service_group.c %D%/service_group.h
libnodes_a_SOURCES += %D%/service_lead.h
libnodes_a_SOURCES += %D%/service_leader.c %D%/service_leader.h
libnodes_a_SOURCES += %D%/service_log.c %D%/service_log.h
libnodes_a_SOURCES += %D%/service_members.c %D%/service_members.h
libnodes_a_SOURCES += %D%/service_message.c %D%/service_message.h
libnodes_a_SOURCES += %D%/members_client.c %D%/members_client.h
libnodes_a_SOURCES += %D%/service_permit.c %D%/service_permit.h
libnodes_a_SOURCES += %D%/service_picture.c %D%/service_picture.h
libnodes_a_SOURCES += %D%/service_protocol.h
libnodes_a_SOURCES += %D%/service_reads.c %D%/service_reads.h
libnodes_a_SOURCES += %D%/service_server.c %D%/service_server.h
libnodes_a_SOURCES += %D%/service_sessions.c %D%/service_sessions.h
libnodes_a_SOURCES += %D%/service_settings.c %D%/service_settings.h
libnodes_a_SOURCES += %D%/service_steady.c %D%/service_steady.h
libnodes_a_SOURCES += %D%/service_wire.c %D%/service_wire.h
libnodes_a_SOURCES += %D%/service_words.h

# What a service built out of tree links, besides libseedbed-node.a. It is a
# library of its own, because other programs may have their own raft_new(). Its
# names are hidden, so a shared object never calls the Raft of its host.
lib_LIBRARIES += libseedbed-service.a
libseedbed_service_a_SOURCES = \
	nodes/bugs.c nodes/member.c nodes/packed.c \
	nodes/raft/raft.c nodes/raft/raft_election.c \
	nodes/raft/raft_follower.c nodes/raft/raft_install.c nodes/raft/raft_idle.c \
	nodes/raft/raft_inspect.c nodes/raft/raft_invariants.c \
	nodes/raft/raft_live.c \
	nodes/raft/raft_log.c nodes/raft/raft_members.c nodes/raft/raft_read.c \
	nodes/raft/raft_members_change.c nodes/raft/raft_quorum.c \
	nodes/raft/raft_record.c nodes/raft/raft_recovery.c \
	nodes/raft/raft_replication.c nodes/raft/raft_snapshot.c \
	nodes/raft/raft_storage.c nodes/raft/raft_transfer.c \
	nodes/raft/controller.c nodes/raft/raft_samples.c \
	nodes/raft/raft_pace.c nodes/raft/raft_scrub.c \
	nodes/raft/raft_wire.c nodes/raft/raft_witness.c nodes/raft/raft_monitor.c \
	%D%/service.c %D%/service_album.c %D%/service_clock.c \
	%D%/service_client.c %D%/service_clients.c %D%/service_events.c \
	%D%/service_group.c %D%/service_leader.c %D%/service_log.c \
	%D%/service_members.c %D%/service_picture.c %D%/service_reads.c \
	%D%/service_server.c %D%/service_sessions.c %D%/service_settings.c \
	%D%/service_permit.c %D%/service_steady.c \
	%D%/service_wire.c
nobase_pkginclude_HEADERS += \
	%D%/service.h %D%/service_client.h \
	%D%/service_lead.h %D%/service_wire.h %D%/service_words.h
pkgconfig_DATA += %D%/seedbed-service.pc

EXTRA_DIST += %D%/README.md
