# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/swim_companion.c %D%/swim_companion.h
libsim_a_SOURCES += %D%/swim_watch.c %D%/swim_watch.h %D%/swim_watch_messages.c
libsim_a_SOURCES += %D%/swim_watch_probes.c %D%/swim_watch_rounds.c %D%/swim_watch_table.c
libsim_a_SOURCES += %D%/swim_watch_life.c %D%/swim_watch_limits.c

EXTRA_DIST += %D%/README.md
