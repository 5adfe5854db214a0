# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/flat.c %D%/flat.h
libnodes_a_SOURCES += %D%/topic_frames.h
libnodes_a_SOURCES += %D%/topic_name.c %D%/topic_name.h

EXTRA_DIST += %D%/README.md
