# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/swim.c %D%/swim.h %D%/swim_private.h
libnodes_a_SOURCES += %D%/swim_exchange.c %D%/swim_gossip.c
libnodes_a_SOURCES += %D%/swim_inspect.c
libnodes_a_SOURCES += %D%/swim_limits.c %D%/swim_limits.h
libnodes_a_SOURCES += %D%/swim_probe.c %D%/swim_table.c
libnodes_a_SOURCES += %D%/swim_program.c %D%/swim_program.h
libnodes_a_SOURCES += %D%/swim_settings.c %D%/swim_settings.h
libnodes_a_SOURCES += %D%/swim_wire.c %D%/swim_wire.h

EXTRA_DIST += %D%/README.md
