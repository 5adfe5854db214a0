# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/front.h
libnodes_a_SOURCES += %D%/front.c %D%/front_private.h %D%/front_calls.c
libnodes_a_SOURCES += %D%/front_forward.c %D%/front_local.c
libnodes_a_SOURCES += %D%/waiters.c %D%/waiters.h

EXTRA_DIST += %D%/README.md
