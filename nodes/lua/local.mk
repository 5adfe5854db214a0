# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/sandbox.c %D%/sandbox.h %D%/sandbox_private.h
libnodes_a_SOURCES += %D%/sandbox_library.c %D%/sandbox_math.c
libnodes_a_SOURCES += %D%/sandbox_order.c %D%/sandbox_source.c
libnodes_a_SOURCES += %D%/json_tables.c %D%/json_tables.h %D%/text_builder.h
libnodes_a_SOURCES += %D%/protobuf_tables.c %D%/protobuf_tables.h

EXTRA_DIST += %D%/README.md
