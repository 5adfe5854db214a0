# SPDX-License-Identifier: Apache-2.0
# Node programs and their border. Nothing here may call into netmodel or sim.

noinst_LIBRARIES += libnodes.a
libnodes_a_SOURCES =
libnodes_a_SOURCES += %D%/banned.h
libnodes_a_SOURCES += %D%/buggify.h %D%/buggify.def
libnodes_a_SOURCES += %D%/buggify_sites.h
libnodes_a_SOURCES += %D%/bugs.c %D%/bugs.h %D%/bugs.def
libnodes_a_SOURCES += %D%/bytes.c %D%/bytes.h
libnodes_a_SOURCES += %D%/client.h
libnodes_a_SOURCES += %D%/client_loop.c %D%/client_loop.h
libnodes_a_SOURCES += %D%/client_loop_private.h
libnodes_a_SOURCES += %D%/client_loop_settings.c %D%/client_loop_demand.h
libnodes_a_SOURCES += %D%/client_pace.c %D%/client_pace.h
libnodes_a_SOURCES += %D%/cold.h
libnodes_a_SOURCES += %D%/config.c %D%/config.h
libnodes_a_SOURCES += %D%/dice.h
libnodes_a_SOURCES += %D%/effects.c %D%/effects.h
libnodes_a_SOURCES += %D%/frame.c %D%/frame.h
libnodes_a_SOURCES += %D%/hash.c %D%/hash.h
libnodes_a_SOURCES += %D%/node_inspect.h %D%/leader_search.h
libnodes_a_SOURCES += %D%/member.c %D%/member.h
libnodes_a_SOURCES += %D%/node.h %D%/node_companion.h %D%/node_set.h
libnodes_a_SOURCES += %D%/packed.c %D%/packed.h %D%/permit.h
libnodes_a_SOURCES += %D%/precompiled.h
libnodes_a_SOURCES += %D%/ports.h %D%/probes.h %D%/probes.def
libnodes_a_SOURCES += %D%/quantity.c %D%/quantity.h
libnodes_a_SOURCES += %D%/sometimes.h %D%/sometimes.def
libnodes_a_SOURCES += %D%/tags.c %D%/tags.h
libnodes_a_SOURCES += %D%/csv_guard.h %D%/text_start.h

# What a node program built out of tree links, and what it includes. Installed
# headers are where they are installed.
lib_LIBRARIES += libseedbed-node.a
libseedbed_node_a_SOURCES = \
	%D%/bytes.c %D%/client_loop.c %D%/client_pace.c %D%/config.c %D%/effects.c \
	%D%/client_loop_settings.c %D%/frame.c %D%/hash.c %D%/packed.c %D%/quantity.c
nobase_pkginclude_HEADERS = \
	%D%/buggify.h %D%/bytes.h %D%/client.h %D%/client_loop.h \
	%D%/config.h %D%/dice.h %D%/effects.h %D%/node.h %D%/node_set.h \
	%D%/node_inspect.h \
	%D%/node_companion.h %D%/quantity.h %D%/probes.h %D%/probes.def \
	%D%/frame.h %D%/hash.h %D%/permit.h
pkgconfigdir = $(libdir)/pkgconfig
pkgconfig_DATA = %D%/seedbed.pc

include nodes/examples/bank/local.mk
include nodes/examples/echo/local.mk
include nodes/examples/service/local.mk
include nodes/raft/local.mk
include nodes/service/local.mk
include nodes/tables/local.mk
include nodes/declared/local.mk
include nodes/declared/node/local.mk
include nodes/declared/gateway/local.mk
include nodes/platform/local.mk
include nodes/services/kv/local.mk
include nodes/services/counter/local.mk
include nodes/membership/swim/local.mk
include nodes/scheduler/local.mk
include nodes/scheduler/executor/local.mk
include nodes/membership/cluster/local.mk
include nodes/scheduler/jobs/local.mk
include nodes/membership/steps/local.mk
include nodes/web/local.mk
include nodes/shell/local.mk
include nodes/tlv/local.mk
include nodes/broker/settings/local.mk
include nodes/broker/topics/local.mk
include nodes/broker/local.mk
include nodes/broker/pubsub/local.mk
include nodes/broker/traffic/local.mk
include nodes/lua/local.mk
include nodes/scripts/local.mk
include nodes/host/local.mk
include nodes/live/local.mk
include nodes/connect/local.mk
include nodes/broker/mycelium/local.mk
include nodes/services/kv/tool/local.mk
include nodes/membership/tool/local.mk
include nodes/declared/tool/local.mk
include nodes/broker/library/local.mk
include nodes/broker/tools/local.mk

EXTRA_DIST += %D%/README.md
