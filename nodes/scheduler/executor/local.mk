# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/courier.c %D%/courier.h
libnodes_a_SOURCES += %D%/execution.c %D%/execution.h
libnodes_a_SOURCES += %D%/executor.c %D%/executor.h
libnodes_a_SOURCES += %D%/inbox.c %D%/inbox.h
libnodes_a_SOURCES += %D%/outbox.c %D%/outbox.h
libnodes_a_SOURCES += %D%/transcript.c %D%/transcript.h

EXTRA_DIST += %D%/README.md
