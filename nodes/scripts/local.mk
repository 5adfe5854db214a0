# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/bundle.c %D%/bundle.h
libnodes_a_SOURCES += %D%/runtime.c %D%/runtime.h %D%/runtime_private.h
libnodes_a_SOURCES += %D%/runtime_core.c %D%/runtime_tasks.c
libnodes_a_SOURCES += %D%/script_error.c %D%/script_error.h

# NAME.lua.h has the bytes of NAME.lua, for the initialiser of an array. The
# object that includes it must depend on it.
EMBEDDED_LUA = %D%/control.lua %D%/network.lua %D%/files.lua
%D%/runtime.$(OBJEXT): %D%/control.lua.h %D%/network.lua.h %D%/files.lua.h
EXTRA_DIST += $(EMBEDDED_LUA)
BUILT_SOURCES += $(EMBEDDED_LUA:=.h)
CLEANFILES += $(EMBEDDED_LUA:=.h)
%.lua.h: %.lua
	$(AM_V_GEN)$(MKDIR_P) $(@D) && \
	  od -An -v -tu1 $< | sed 's/[0-9][0-9]*/&,/g' >$@.tmp && mv $@.tmp $@

# For users who check their scripts.
luacheckdir = $(pkgdatadir)
luacheck_DATA = .luacheckrc

EXTRA_DIST += %D%/README.md

include nodes/scripts/modules/local.mk
