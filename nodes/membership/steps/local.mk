# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/caller.c
libnodes_a_SOURCES += %D%/caller.h
libnodes_a_SOURCES += %D%/ending.c
libnodes_a_SOURCES += %D%/ending.h
libnodes_a_SOURCES += %D%/steps_why.c
libnodes_a_SOURCES += %D%/recipe.c
libnodes_a_SOURCES += %D%/recipe.h
libnodes_a_SOURCES += %D%/steps.c
libnodes_a_SOURCES += %D%/steps.h
libnodes_a_SOURCES += %D%/steps_act.c
libnodes_a_SOURCES += %D%/steps_events.c
libnodes_a_SOURCES += %D%/steps_private.h
libnodes_a_SOURCES += %D%/steps_state.c

EXTRA_DIST += %D%/README.md
