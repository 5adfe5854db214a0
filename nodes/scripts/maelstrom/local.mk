# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/maelstrom_modules.c %D%/maelstrom_modules.h

MAELSTROM_LUA = %D%/maelstrom.lua %D%/client.lua %D%/messages.lua \
	%D%/nemesis.lua %D%/stores.lua %D%/keyed.lua %D%/sets.lua %D%/simple.lua
EMBEDDED_LUA += $(MAELSTROM_LUA)
%D%/maelstrom_modules.$(OBJEXT): $(MAELSTROM_LUA:=.h)

EXTRA_DIST += %D%/README.md
