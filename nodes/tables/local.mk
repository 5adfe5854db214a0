# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/arena.c %D%/arena.h

libnodes_a_SOURCES += %D%/tables.h

libnodes_a_SOURCES += %D%/message_json.h

nobase_pkginclude_HEADERS += %D%/arena.h %D%/tables.h
