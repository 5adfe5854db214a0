# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/bundle.c %D%/bundle.h %D%/maelstrom_wire.h
libnodes_a_SOURCES += %D%/script_marks.c %D%/script_marks.h
libnodes_a_SOURCES += %D%/runtime.c %D%/runtime.h %D%/runtime_private.h
libnodes_a_SOURCES += %D%/runtime_core.c %D%/runtime_tasks.c
libnodes_a_SOURCES += %D%/script_error.c %D%/script_error.h

EMBEDDED_LUA += %D%/control.lua %D%/network.lua %D%/files.lua %D%/floating.lua
%D%/runtime.$(OBJEXT): %D%/control.lua.h %D%/network.lua.h %D%/files.lua.h \
	%D%/floating.lua.h

# For users who check their scripts.
luacheckdir = $(pkgdatadir)
luacheck_DATA = .luacheckrc

EXTRA_DIST += %D%/README.md

include nodes/scripts/maelstrom/local.mk
include nodes/scripts/modules/local.mk
include nodes/scripts/library/local.mk
