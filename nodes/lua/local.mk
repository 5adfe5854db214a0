# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/sandbox.c %D%/sandbox.h %D%/sandbox_private.h
libnodes_a_SOURCES += %D%/sandbox_library.c %D%/sandbox_math.c
libnodes_a_SOURCES += %D%/sandbox_order.c %D%/sandbox_source.c
libnodes_a_SOURCES += %D%/sandbox_patterns.c %D%/sandbox_nan.c
libnodes_a_SOURCES += %D%/sandbox_inspect.c
# It defines functions of the C library. Link-time optimisation adds calls to
# those after the linker has chosen its objects.
%D%/sandbox_nan.$(OBJEXT): LTO =
libnodes_a_SOURCES += %D%/json_tables.c %D%/json_tables.h
libnodes_a_SOURCES += %D%/protobuf_tables.c %D%/protobuf_tables.h

# NAME.lua.h has the bytes of NAME.lua, for the initialiser of an array. The
# object that includes it must depend on it.
EMBEDDED_LUA = %D%/protobuf.lua %D%/protobuf_schema.lua
%D%/protobuf_tables.$(OBJEXT): %D%/protobuf.lua.h %D%/protobuf_schema.lua.h
EXTRA_DIST += $(EMBEDDED_LUA)
BUILT_SOURCES += $(EMBEDDED_LUA:=.h)
CLEANFILES += $(EMBEDDED_LUA:=.h)
EMBED = $(AM_V_GEN)$(MKDIR_P) $(@D) && \
	od -An -v -tu1 $< | sed 's/[0-9][0-9]*/&,/g' >$@.tmp && mv $@.tmp $@
%.lua.h: %.lua
	$(EMBED)

EXTRA_DIST += %D%/README.md
