# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/roster.c %D%/roster.h
libnodes_a_SOURCES += %D%/roster_agent.c %D%/roster_agent.h
libnodes_a_SOURCES += %D%/roster_client.c %D%/roster_client.h
libnodes_a_SOURCES += %D%/roster_program.c %D%/roster_program.h
libnodes_a_SOURCES += %D%/roster_service.c %D%/roster_service.h
libnodes_a_SOURCES += %D%/roster_settings.c %D%/roster_settings.h
libnodes_a_SOURCES += %D%/roster_wire.c %D%/roster_wire.h

EXTRA_DIST += %D%/README.md
