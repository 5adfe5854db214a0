# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/arena.c %D%/arena.h

libnodes_a_SOURCES += %D%/btree.c %D%/btree.h %D%/row_order.c %D%/row_order.h
libnodes_a_SOURCES += %D%/tables.c %D%/tables.h
libnodes_a_SOURCES += %D%/tables_private.h %D%/tables_snapshot.c

libnodes_a_SOURCES += %D%/message_json.c %D%/message_json.h
libnodes_a_SOURCES += %D%/json_tokens.c %D%/json_tokens.h

nobase_pkginclude_HEADERS += %D%/arena.h %D%/tables.h

EXTRA_DIST += %D%/README.md
