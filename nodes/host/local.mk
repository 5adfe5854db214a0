# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/child.c %D%/child.h %D%/child_setup.h
libnodes_a_SOURCES += %D%/control.c %D%/control.h
libnodes_a_SOURCES += %D%/control_effect.c
libnodes_a_SOURCES += %D%/control_handshake.c
libnodes_a_SOURCES += %D%/control_rules.c
libnodes_a_SOURCES += %D%/fatal.c %D%/fatal.h
libnodes_a_SOURCES += %D%/inspector.c %D%/inspector.h
libnodes_a_SOURCES += %D%/printed.c %D%/printed.h
libnodes_a_SOURCES += %D%/line_counts.c %D%/line_counts.h
libnodes_a_SOURCES += %D%/log_line.h
libnodes_a_SOURCES += %D%/programs.c %D%/programs.h
libnodes_a_SOURCES += %D%/ring.c %D%/ring.h
libnodes_a_SOURCES += %D%/stamp.c %D%/stamp.h
libnodes_a_SOURCES += %D%/transport.c %D%/transport.h
libnodes_a_SOURCES += %D%/wire.h

libseedbed_node_a_SOURCES += \
	%D%/child.c %D%/control.c %D%/control_effect.c \
	%D%/control_handshake.c %D%/control_rules.c %D%/inspector.c \
	%D%/fatal.c %D%/line_counts.c %D%/printed.c %D%/ring.c %D%/transport.c
nobase_pkginclude_HEADERS += %D%/child.h

EXTRA_DIST += %D%/README.md
