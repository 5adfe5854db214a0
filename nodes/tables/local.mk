# SPDX-License-Identifier: Apache-2.0
TABLES_SOURCES = %D%/arena.c %D%/btree.c %D%/json_tokens.c %D%/message_json.c \
	%D%/row_order.c %D%/tables.c %D%/tables_snapshot.c
libnodes_a_SOURCES += $(TABLES_SOURCES)
libnodes_a_SOURCES += %D%/arena.h %D%/btree.h %D%/json_tokens.h \
	%D%/message_json.h %D%/row_order.h %D%/tables.h %D%/tables_private.h

nobase_pkginclude_HEADERS += %D%/arena.h %D%/tables.h

EXTRA_DIST += %D%/README.md
