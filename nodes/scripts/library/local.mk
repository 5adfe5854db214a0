# SPDX-License-Identifier: Apache-2.0
# The modules are embedded as one bundle, and installed for users to read and copy.
lua_librarydir = $(pkgdatadir)/library
dist_lua_library_DATA = $(sort $(wildcard $(srcdir)/%D%/*.lua))
%D%/all.lua.h: $(dist_lua_library_DATA)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && for file in $^; do \
	  name=$$(basename $$file .lua); echo "--@seedbed 1 $$name $$name.lua"; cat $$file; \
	done | od -An -v -tu1 | sed 's/[0-9][0-9]*/&,/g' >$@.tmp && mv $@.tmp $@
sim/scenario/scenario_script.$(OBJEXT): %D%/all.lua.h
BUILT_SOURCES += %D%/all.lua.h
CLEANFILES += %D%/all.lua.h

EXTRA_DIST += %D%/README.md
