# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/arena.c %D%/arena.h

libnodes_a_SOURCES += %D%/tables.h

libnodes_a_SOURCES += %D%/message_json.c %D%/message_json.h
libnodes_a_SOURCES += %D%/json_tokens.c %D%/json_tokens.h

nobase_pkginclude_HEADERS += %D%/arena.h %D%/tables.h
