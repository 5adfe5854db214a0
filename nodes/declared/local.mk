# SPDX-License-Identifier: Apache-2.0
DECLARED_SOURCES = %D%/call.c %D%/call_local.c %D%/call_cluster.c %D%/catalog.c \
	%D%/envelope.c %D%/machine.c %D%/settings.c %D%/state_checks.c %D%/topics.c
libnodes_a_SOURCES += $(DECLARED_SOURCES) %D%/declared.h
libnodes_a_SOURCES += %D%/call.h %D%/call_cluster.h %D%/catalog.h \
	%D%/envelope.h %D%/machine.h %D%/settings.h %D%/state_checks.h %D%/topics.h

nobase_pkginclude_HEADERS += %D%/declared.h

EXTRA_DIST += %D%/README.md
