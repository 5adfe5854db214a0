# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/steps_request.c
libnodes_a_SOURCES += %D%/steps_request.h
libnodes_a_SOURCES += %D%/task_end_text.c
libnodes_a_SOURCES += %D%/task_end_text.h
libnodes_a_SOURCES += %D%/steps_skip_cause.c
libnodes_a_SOURCES += %D%/steps_parser.c
libnodes_a_SOURCES += %D%/steps_parser.h
libnodes_a_SOURCES += %D%/steps.c
libnodes_a_SOURCES += %D%/steps.h
libnodes_a_SOURCES += %D%/steps_commands.c
libnodes_a_SOURCES += %D%/steps_events.c
libnodes_a_SOURCES += %D%/steps_private.h
libnodes_a_SOURCES += %D%/steps_state.c

EXTRA_DIST += %D%/README.md
