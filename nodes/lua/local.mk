# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/sandbox.c %D%/sandbox.h %D%/sandbox_private.h
libnodes_a_SOURCES += %D%/sandbox_library.c %D%/sandbox_math.c
libnodes_a_SOURCES += %D%/sandbox_order.c %D%/sandbox_source.c

EXTRA_DIST += %D%/README.md
