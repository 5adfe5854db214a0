# SPDX-License-Identifier: Apache-2.0
# The messages of every protocol; protoc makes the C.

PROTO_FILES = %D%/control.proto %D%/raft.proto %D%/kv.proto \
	%D%/service.proto %D%/counter.proto %D%/cluster.proto %D%/swim.proto \
	%D%/scheduler.proto %D%/broker.proto
PROTO_FILES += %D%/call.proto
PROTO_FILES += %D%/registry.proto %D%/events.proto %D%/config.proto
PROTO_FILES += %D%/coordination.proto %D%/economics.proto
PROTO_FILES += %D%/telemetry.proto %D%/experiments.proto
PROTO_FILES += %D%/gateway.proto
PROTO_C = $(PROTO_FILES:.proto=.pb-c.c)
PROTO_H = $(PROTO_FILES:.proto=.pb-c.h)

noinst_LIBRARIES += libproto.a
nodist_libproto_a_SOURCES = $(PROTO_C) $(PROTO_H)
libproto_a_CPPFLAGS = $(BASE_CPPFLAGS)
libproto_a_CFLAGS = $(PROTO_CFLAGS)

BUILT_SOURCES += $(PROTO_H)
CLEANFILES += $(PROTO_C) $(PROTO_H)
EXTRA_DIST += $(PROTO_FILES)

%.pb-c.c %.pb-c.h: %.proto
	$(AM_V_GEN)$(MKDIR_P) $(@D) && \
	  $(PROTOC) --plugin=protoc-gen-c=$(PROTOC_GEN_C) \
	  --proto_path=$(top_srcdir) --c_out=$(top_builddir) \
	  $(top_srcdir)/$*.proto

# A row for each message, so that scripts can use it by its name.
BUILT_SOURCES += %D%/messages.def
CLEANFILES += %D%/messages.def
%D%/messages.def: $(PROTO_H)
	$(AM_V_GEN)sed -n \
	  's/^extern const ProtobufCMessageDescriptor *\(.*\);/MESSAGE(\1)/p' \
	  $(PROTO_H) >$@

EXTRA_DIST += %D%/README.md
